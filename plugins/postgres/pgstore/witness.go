package pgstore

import (
	"context"
	"errors"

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
	newestWitness = `select cluster, topic, incarnation, partition, live_floor, live_floor + 1, age(f.xmin)
		from {floors} f join {streams} s on s.id = f.stream
		where target = $1 and lane = '` + witnessLane + `' and live_floor >= raw_floor
			and exists (select from {coverage} c where c.stream = s.id and c.lane in ('', 'raw') and reason = '' and live_floor >= from_position and live_floor < next_position)
			and has_table_privilege($2::oid, 'select') and not row_security_active($2::oid)
		order by abs(age(f.xmin)::bigint) limit 1`
	forgetWitnesses = `delete from {floors} f using {streams} s where s.id = f.stream and target = $1 and lane = '` + witnessLane + `'`
)

// queueWitness comes last and locks one row, so it cannot close a circle of locks.
func (st *Store) queueWitness(b *pgx.Batch, changes []*Change) {
	for _, c := range changes {
		if c.RowsEnd > 0 {
			b.Queue(st.t.expand(putWitness), c.State.id, c.RowsEnd-1)
			return
		}
	}
}

// rewrite is what became of the rows when the table got new files.
type rewrite int

const (
	unclear rewrite = iota
	vacuumed
	setBack
)

// judgeRewrite wants two signs of a restore, since people may delete the witness: it
// is gone, and the rows were written after it. VACUUM FULL and CLUSTER keep their xmin.
func (st *Store) judgeRewrite(ctx context.Context, tx pgx.Tx) (rewrite, error) {
	w, err := st.witness(ctx, tx)
	if errors.Is(err, pgx.ErrNoRows) {
		return unclear, nil
	}
	switch {
	case w.there && !w.reloaded:
		return vacuumed, err
	case !w.there && w.reloaded:
		return setBack, err
	}
	return unclear, err
}

type testimony struct{ there, reloaded bool }

func (st *Store) witness(ctx context.Context, tx pgx.Tx) (t testimony, err error) {
	var at sdk.Span
	var age int32
	s := &at.Stream
	err = tx.QueryRow(ctx, st.t.expand(newestWitness), st.target, st.table.OID).Scan(&s.Cluster, &s.Topic, &s.Incarnation, &s.Partition, &at.From, &at.Next, &age)
	if err == nil {
		t.there, err = rawread.Dense(ctx, tx.Conn(), st.table.SQL, []sdk.Span{at})
	}
	if err == nil {
		err = tx.QueryRow(ctx, "select bool_and(age(x) < $1) is true from (select xmin from "+st.table.SQL+" limit 10000) sample (x)", age).Scan(&t.reloaded)
	}
	return t, err
}
