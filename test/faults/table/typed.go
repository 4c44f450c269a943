package table

import (
	"context"

	"github.com/jackc/pgx/v5"

	"github.com/twg-io/twg/test/faults/orders"
)

// Orders reads a typed table and its refused records. A note stands in "other" if
// the row was last written under the narrower contract.
func (r *Reader) Orders(ctx context.Context, from string) ([]orders.Row, error) {
	return r.orders(ctx, `select _twg_partition, _twg_position, id, state, coalesce(other->>'note', to_jsonb(t)->>'note', ''), amount, '', null::bytea from `+from+` t
			union all select "partition", "position", convert_from(key, 'UTF8'), '', '', 0, reason, payload from `+from+`_refused`)
}

// Refusals reads a quarantine, or an audit trail with the content that raw has for its ids.
func (r *Reader) Refusals(ctx context.Context, from string) ([]orders.Row, error) {
	key, payload := "t.key", "t.payload"
	if from == "audit" {
		key, payload = "r.key", "r.value"
	}
	return r.orders(ctx, `select t."partition", t."position", convert_from(`+key+`, 'UTF8'), '', '', 0::bigint, reason, `+payload+`
		from `+from+` t left join `+Raw+` r on r._twg_record_id = t.record_id where event <> 'counted'`)
}

// Outcomes adds up the audit trail's counts, those of refused records by reason.
func (r *Reader) Outcomes(ctx context.Context) (out map[string]int, err error) {
	err = r.with(ctx, func(c *pgx.Conn) error {
		return c.QueryRow(ctx, `select json_object_agg(what, n) from (select coalesce(nullif(reason, ''), outcome) what, sum(records) n from audit where event = 'counted' group by 1) t`).Scan(&out)
	})
	return out, err
}

// Miscounted describes some spans of the audit trail that share a record with another, or
// count more or fewer than raw has there.
func (r *Reader) Miscounted(ctx context.Context) (out string, err error) {
	err = r.with(ctx, func(c *pgx.Conn) error {
		return c.QueryRow(ctx, `with span as (select "partition", "position", next_position, recorded_at, sum(records) n, string_agg(concat_ws(' ', records, outcome, reason), ', ') counts
				from audit where event = 'counted' group by 1, 2, 3, 4),
			member as (select s.*, count(*) over (partition by s."partition", p) spans
				from span s cross join generate_series(s."position", s.next_position - 1) p join `+Raw+` r on (r."partition", r."position") = (s."partition", p)),
			wrong as (select format('[%s,%s) of %s at %s: %s of %s', "position", next_position, "partition", recorded_at, counts, count(*)) what
				from member group by "partition", "position", next_position, recorded_at, counts, n having n <> count(*) or max(spans) > 1 limit 20)
			select coalesce(string_agg(what, '; '), 'none') from wrong`).Scan(&out)
	})
	return out, err
}

func (r *Reader) orders(ctx context.Context, query string) (out []orders.Row, err error) {
	err = r.with(ctx, func(c *pgx.Conn) error {
		rows, _ := c.Query(ctx, query)
		var o orders.Row
		var payload []byte
		_, err := pgx.ForEachRow(rows, []any{&o.Partition, &o.Position, &o.ID, &o.State, &o.Note, &o.Amount, &o.Reason, &payload}, func() error {
			o.Payload = string(payload)
			out = append(out, o)
			return nil
		})
		return err
	})
	return out, err
}

// HasColumn reports whether a table is there and has a column.
func (r *Reader) HasColumn(ctx context.Context, table, column string) (has bool, err error) {
	err = r.with(ctx, func(c *pgx.Conn) error {
		return c.QueryRow(ctx, "select exists (select from pg_attribute where attrelid = to_regclass($1) and attname = $2)", table, column).Scan(&has)
	})
	return has, err
}

// missingWitness selects the witnesses of a span of raw that a typed copy lacks.
const missingWitness = `select r."partition", r."position" from ` + Raw + ` r where r."partition" = $1 and r."position" >= $2 and r."position" < $3
	and r.key like '` + orders.WitnessPrefix + `%' and not exists (select from ` + Copy + ` c where c.id = convert_from(r.key, 'UTF8') collate "default" offset 0) limit 1000`

// orderIndex spares that query a scan of the copy. Its collation and its offset see to
// it that the index is used.
const orderIndex = "create index if not exists faults_order on " + Copy + " (id)"
