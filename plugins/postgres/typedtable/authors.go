package typedtable

import (
	"context"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/twg-io/twg/plugins/postgres/pgstore"
	"github.com/twg-io/twg/sdk"
)

// author is a target, in any store of the database, that may have written a stray row.
type author struct {
	Store, Target string
	// Shares says that it may still write the table. Otherwise its own table is gone.
	Shares       bool
	SameContract bool
}

type knownStore struct {
	Schema   string
	Readable bool
}

const (
	storesSQL = `select nspname::text, bool_and(has_schema_privilege(n.oid, 'usage') and has_table_privilege(c.oid, 'select'))
		from pg_class c join pg_namespace n on n.oid = relnamespace
		where relname in ('typed_tables', 'streams', 'coverage') and relkind = 'r' group by 1 having count(*) = 3 order by 1`
	authorsSQL = `select distinct $1::text, u.target, r.oid is not null, contract = $2
		from {schema}.typed_tables u join {streams} s on s.target = u.target and u.topic in ('', s.topic) join {coverage} c on c.stream = s.id
		left join (pg_class r join pg_namespace n on n.oid = relnamespace) on nspname = schema::name and relname = tables[1]::name
		where (r.oid = $3 or r.oid is null) and (cluster, s.topic, incarnation, partition) = ($4, $5, $6, $7)
			and lane in ('', 'raw') and reason = '' and from_position <= $8 and $8 < next_position order by 2`
)

func (w *Writer) authors(ctx context.Context, t *target, k sdk.Stream, position int64) (all []author, err error) {
	rows, _ := w.conn.Query(ctx, storesSQL)
	stores, err := pgx.CollectRows(rows, pgx.RowToStructByPos[knownStore])
	for i := 0; err == nil && i < len(stores); i++ {
		if s := stores[i]; s.Readable {
			rows, _ := w.conn.Query(ctx, inStore(s.Schema, authorsSQL), s.Schema, t.contract.Name, t.rel.oid, k.Cluster, k.Topic, k.Incarnation, k.Partition, position)
			all, err = pgx.AppendRows(all, rows, pgx.RowToStructByPos[author])
		} else {
			all = append(all, author{Shares: true})
		}
	}
	return all, err
}

func inStore(schema, sql string) string { return pgstore.New(schema, pgstore.Target{}).Expand(sql) }

// twin is the likeliest author with this sink's contract, or nil.
func (s *strays) twin() *author {
	shared := s.shared()
	if i := slices.IndexFunc(s.authors, func(a author) bool { return a.SameContract && a.Shares == shared }); i >= 0 {
		return &s.authors[i]
	}
	return nil
}

func (s *strays) shared() bool {
	return slices.ContainsFunc(s.authors, func(a author) bool { return a.Shares })
}

func (w *Writer) adviseOn(t *target, k sdk.Stream) string {
	a := t.strays[k].twin()
	if a == nil {
		return `Restore that schema from the table's backup, or see "Filling a table anew" in docs/plugins/postgres-typed.md.`
	}
	return fmt.Sprintf("If this sink wrote them with store_schema = %q and table = %q, stop all hosts and, to copy those positions, run: %s",
		a.Store, a.Target, w.copyPositionsSQL(a, w.cfg.route(k.Topic, t.contract.Name)))
}

// copySQL keeps what a secondary has written meanwhile, and gated streams that are ahead.
const copySQL = `begin; insert into %[1]s.streams (target, %[5]s) select %[3]s, %[5]s from %[2]s.streams o where %[4]s on conflict do nothing; ` +
	`create temporary table pairs on commit drop as select o.id stream, n.id from %[2]s.streams o join %[1]s.streams n using (%[5]s) where %[4]s and n.target = %[3]s ` +
	`and not exists (select from %[1]s.coverage where stream = n.id and lane = 'raw' and reason = '' and next_position > all (select next_position from %[2]s.coverage where stream = o.id and reason = '')); ` +
	`delete from %[1]s.coverage where lane = 'raw' and stream in (select id from pairs); ` +
	`insert into %[1]s.coverage as c select id, lane, reason, from_position, next_position, crc from %[2]s.coverage join pairs using (stream) ` +
	`on conflict (stream, lane, reason, from_position) do update set next_position = excluded.next_position, crc = excluded.crc where c.next_position < excluded.next_position; ` +
	`insert into %[1]s.cursors select id, position, token, crc from %[2]s.cursors join pairs using (stream) on conflict do nothing; commit;`

func (w *Writer) copyPositionsSQL(a *author, r route) string {
	old := "o.target = " + pgstore.Literal(a.Target)
	if r.topic != "" {
		old += " and o.topic = " + pgstore.Literal(r.topic)
	}
	return fmt.Sprintf(copySQL, w.store.Expand("{schema}"), quote(a.Store), pgstore.Literal(w.cfg.Pattern.String()), old, "cluster, topic, incarnation, partition")
}
