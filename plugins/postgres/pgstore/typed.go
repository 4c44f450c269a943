package pgstore

import (
	"context"
	"maps"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
	"github.com/twg-io/twg/sdk/sinkkit"
)

// Typed tables have no key by which to find a record that comes twice. Coverage
// alone prevents that, so it is exact for secondaries too, and it stays whatever
// becomes of the tables. They have no row in targets.

// openTyped refuses to go on from the positions of a raw table of the same name.
func (st *Store) openTyped(ctx context.Context, conn *pgx.Conn) error {
	var raw bool
	err := conn.QueryRow(ctx, st.t.expand(`select exists (select from {targets} t join {streams} s using (target)
		join {coverage} c on c.stream = s.id where target = $1 and c.reason = '')`), unprepared, st.target).Scan(&raw)
	if err != nil {
		return err
	}
	if raw {
		return sdk.Errorf(sdk.KindFatal, "", "%s holds raw records and cannot become a typed table; remove mode, or choose another table. If you have dropped it and want its name, run: delete from %s where stream in (select id from %s where target = %s);",
			st.target, st.t.coverage, st.t.streams, Literal(st.target))
	}
	if exists, err := st.hasUses(ctx, conn); exists || err != nil {
		return err
	}
	return Alone(ctx, conn, func(tx pgx.Tx) error { return st.makeUses(ctx, tx) })
}

// Taken is what typed tables have taken of the stream, whether they gated it then
// or not. It is nil unless Refresh has read it.
func (s *State) Taken() *coverage.Set {
	if s.taken != nil {
		s.taken.Merge(&s.set)
	}
	return s.taken
}

// Refresh reads Taken anew.
func (st *Store) Refresh(ctx context.Context, conn *pgx.Conn, states []*State) error {
	if len(states) == 0 {
		return nil
	}
	byID := map[streamID][]*State{}
	for _, s := range states {
		s.taken, s.noted, byID[s.id] = &coverage.Set{}, nil, append(byID[s.id], s)
	}
	sql := "select stream, lane, reason, from_position, next_position, crc from " + st.t.coverage + " where stream = any($1) and lane in ('', 'raw')"
	var i interval
	var lane string
	var crc int32
	return forEach(ctx, conn, sql, []any{slices.Collect(maps.Keys(byID))}, []any{&i.stream, &lane, &i.reason, &i.From, &i.Next, &crc}, func() error {
		for _, s := range byID[i.stream] {
			if crc != intervalSum(s.Stream, lane, i.reason, i.Interval) {
				return st.damagedInterval(s.Stream, lane, i)
			}
			s.take(lane, i)
		}
		return nil
	})
}

func (s *State) take(lane string, i interval) {
	i.addTo(s.taken)
	if lane == sdk.LaneOwn {
		s.noted = append(s.noted, i.Interval)
	}
}

// queueSole makes a commit fail with ErrMoved if another session has
// written any of its positions since Refresh, or if the interval that a secondary extends
// is gone. The lock is taken only now, so a host that stalls earlier does not hold it.
// A gating session needs this too: its epoch does not fence a former secondary.
func (st *Store) queueSole(b *pgx.Batch, changes []*Change) {
	var added, extended intervalColumns
	var ids []streamID // all at once, since the last check would lock the rest out of order
	for _, c := range changes {
		s := c.State
		ids = append(ids, s.id)
		for _, h := range sinkkit.Missing(s.Taken(), c.Add.Held()) {
			added.add([]interval{{stream: s.id, Interval: h}})
		}
		if s.Own && len(c.Add.Held()) > 0 {
			if s.ran = s.endingAt(c.Add.Held()[0].From); !s.ran.Empty() {
				extended.add([]interval{{stream: s.id, Interval: s.ran}})
			}
		}
	}
	if len(added.stream) > 0 {
		b.Queue("select from "+st.t.streams+" where id = any($1) order by id for no key update", ids)
		b.Queue(st.t.expand(soleSQL), added.stream, added.from, added.next, extended.stream, extended.from, extended.next)
	}
}

const soleSQL = `select (case when exists (select from unnest((select $1::uuid[]), (select $2::bigint[]), (select $3::bigint[])) w (stream, f, n),
			lateral (select from {coverage} where stream = w.stream and lane in ('', 'raw') and reason = '' and from_position < w.n and next_position > w.f limit 1) c)
		or cardinality($4::uuid[]) > (select count(*) from unnest((select $4::uuid[]), (select $5::bigint[]), (select $6::bigint[])) w (stream, f, n),
			lateral (select from {coverage} where stream = w.stream and lane = '' and from_position = w.f and next_position = w.n for update) c)
	then '` + wordMoved + `' else '1' end)::integer`

func (s *State) endingAt(position int64) coverage.Interval {
	if i := slices.IndexFunc(s.noted, func(i coverage.Interval) bool { return i.Next == position }); i >= 0 {
		return s.noted[i]
	}
	return coverage.Interval{}
}
