package rawtable

import (
	"context"

	"github.com/jackc/pgx/v5"

	"github.com/twg-io/twg/sdk"
)

// Command is what a row-level security policy is for.
type Command struct{ name, polcmd string }

// The commands that the sink uses on the table.
var (
	Select = Command{"select", "r"}
	Insert = Command{"insert", "a"}
	Update = Command{"update", "w"}
	Delete = Command{"delete", "d"}
)

// reach is which rows row-level security leaves to our role for a command.
type reach struct {
	some, all   bool
	table, role string // quoted
}

const reachSQL = `with p as (select polpermissive as permits, pg_get_expr(polqual, polrelid) = 'true' as always from pg_policy
		where polrelid = $1 and polcmd::text in ('*', $2) and exists (select from unnest(polroles) r where case r when 0 then true else pg_has_role(r, 'usage') end))
	select not active or exists (select from p where permits),
		not active or exists (select from p where permits and always) and not exists (select from p where not permits and not always),
		$1::oid::regclass::text, quote_ident(current_user)
	from row_security_active($1::oid) active`

func queueReach(b *pgx.Batch, oid uint32, c Command, judge func(reach) error) {
	b.Queue(reachSQL, oid, c.polcmd).QueryRow(func(row pgx.Row) error {
		var r reach
		if err := row.Scan(&r.some, &r.all, &r.table, &r.role); err != nil {
			return err
		}
		return judge(r)
	})
}

func (r reach) refuseUnless(enough bool, problem string) error {
	if enough {
		return nil
	}
	return sdk.Errorf(sdk.KindFatal, "", "row-level security on %[1]s %[3]s. Give the role BYPASSRLS, or keep restrictive policies off it and run: create policy twg on %[1]s to %[2]s using (true)", r.table, r.role, problem)
}

// CheckWritable refuses a table, raw or not, that a crash would empty or whose
// policies leave no row to one of the commands.
func CheckWritable(ctx context.Context, conn *pgx.Conn, oid uint32, commands ...Command) error {
	b := &pgx.Batch{}
	queueWritable(b, oid, commands...)
	return conn.SendBatch(ctx, b).Close()
}

// QueueLogged fails b if a crash could take rows from the table or one of its partitions.
func QueueLogged(b *pgx.Batch, oid uint32) { b.Queue(unloggedSQL, oid).QueryRow(checkLogged) }

func queueWritable(b *pgx.Batch, oid uint32, commands ...Command) {
	QueueLogged(b, oid)
	for _, c := range commands {
		queueReach(b, oid, c, func(r reach) error {
			return r.refuseUnless(r.some, "has no policy that lets the role "+c.name)
		})
	}
}

// QueueAllRows fails b if a policy can hide rows from the commands. A
// replay would take hidden rows for positions without a record, and a prune
// would leave them behind.
func (t *Table) QueueAllRows(b *pgx.Batch, commands ...Command) {
	for _, c := range commands {
		queueReach(b, t.OID, c, func(r reach) error {
			return r.refuseUnless(r.all, "may hide rows that the role has to "+c.name)
		})
	}
}
