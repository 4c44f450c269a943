package rawtable

import (
	"context"

	"github.com/jackc/pgx/v5"
)

const deferrableSQL = `select coalesce(string_agg('drop constraint ' || quote_ident(c.conname), ', ' order by c.conname), '')
	from pg_constraint c join pg_attribute a on a.attrelid = c.conrelid and c.conkey = array[a.attnum]
	where c.conrelid = $1 and c.contype in ('p', 'u') and c.condeferrable and a.attname = '_twg_record_id'`

// DeferrableKeyRemedy returns SQL that drops the deferrable keys on the record id; empty
// if there are none. The server refuses Stage's "on conflict" while there is one.
func (t *Table) DeferrableKeyRemedy(ctx context.Context, conn *pgx.Conn) (string, error) {
	var drops string
	if err := conn.QueryRow(ctx, deferrableSQL, pgx.QueryExecModeExec, t.OID).Scan(&drops); err != nil || drops == "" {
		return "", err
	}
	return "alter table " + t.sql + " " + drops + ";", nil
}
