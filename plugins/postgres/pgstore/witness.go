package pgstore

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/twg-io/twg/plugins/postgres/rawread"
	"github.com/twg-io/twg/sdk"
)

// A position need not have a row, so coverage cannot tell a table that was vacuumed from one that
// was loaded from an older backup. Each transaction therefore notes one of its rows, the witness.

// witnessLane is where floors has their positions. No sink can have that name.
const witnessLane = "last row"

const (
	putWitness = `insert into {floors} (stream, lane, live_floor) values ($1, '` + witnessLane + `', $2)
		on conflict (stream, lane) do update set live_floor = excluded.live_floor`
	// The newest is the one that a secondary's own retention is the last to delete.
	newestWitnessesSQL = `select cluster, topic, incarnation, partition, live_floor, age(f.xmin)
		from {floors} f join {streams} s on s.id = f.stream
		where target = $1 and lane = '` + witnessLane + `' and live_floor >= raw_floor
			and exists (select from {coverage} c where c.stream = s.id and c.lane in ('', 'raw') and reason = '' and live_floor >= from_position and live_floor < next_position)
			and has_table_privilege($2::oid, 'select') and not row_security_active($2::oid)
		order by abs(age(f.xmin)::bigint) fetch first row with ties`
)

// queueWitness comes last and locks one row, so it cannot close a circle of locks.
func (st *Store) queueWitness(b *pgx.Batch, changes []*Change) {
	for _, c := range changes {
		if st.witnesses && c.RowsEnd > 0 {
			b.Queue(st.t.expand(putWitness), c.State.id, c.RowsEnd-1)
			return
		}
	}
}

// evidence is what a table with new files shows. It takes both missing and reloaded to
// suspect a restore, since people may delete a witness.
type evidence struct{ witnessed, missing, reloaded bool }

// reloadedSQL is true if the rows came with the table's files, or after both those and the
// witness. VACUUM FULL and CLUSTER leave rows their xmin.
const reloadedSQL = `select bool_and(r.x = c.xmin or age(r.x) < least(age(c.xmin), $1)) is true
	from (select xmin, tableoid from %s limit 10000) r (x, t) join pg_class c on c.oid = r.t`

func (st *Store) examine(ctx context.Context, tx pgx.Tx) (e evidence, err error) {
	spans, age, err := st.newestWitnesses(ctx, tx)
	if err != nil || len(spans) == 0 {
		return e, err
	}
	there, err := rawread.Dense(ctx, tx.Conn(), st.table.SQL, spans)
	if e.witnessed, e.missing = true, !there; err == nil {
		err = tx.QueryRow(ctx, fmt.Sprintf(reloadedSQL, st.table.SQL), age).Scan(&e.reloaded)
	}
	return e, err
}

// newestWitnesses finds several if the store was loaded from a dump.
func (st *Store) newestWitnesses(ctx context.Context, tx pgx.Tx) (spans []sdk.Span, age int32, err error) {
	if !st.witnesses {
		return nil, 0, nil
	}
	var s sdk.Stream
	var at int64
	rows, _ := tx.Query(ctx, st.t.expand(newestWitnessesSQL), st.target, st.table.OID)
	_, err = pgx.ForEachRow(rows, []any{&s.Cluster, &s.Topic, &s.Incarnation, &s.Partition, &at, &age}, func() error {
		spans = append(spans, sdk.Span{Stream: s, From: at, Next: at + 1})
		return nil
	})
	return spans, age, err
}

func (st *Store) forgetWitnesses(ctx context.Context, tx pgx.Tx) (err error) {
	if st.witnesses {
		_, err = tx.Exec(ctx, st.t.expand("delete from {floors} f using {streams} s where s.id = f.stream and target = $1 and lane = $2"), st.target, witnessLane)
	}
	return err
}
