package pgstore

import (
	"context"

	"github.com/jackc/pgx/v5"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// What a table holds of streams that it does not gate stands in coverage under
// the lane without a name. Live rows and rebuilt ones come from several sessions
// at once, so nobody names what he has read, as writers of raw do: a session has
// an interval of its own that grows, and intervals may overlap.

// putOwn adds an interval, or lets the one that begins there grow.
const putOwn = `insert into {coverage} as c (stream, lane, reason, from_position, next_position, crc) values ($1, '', '', $2, $3, $4)
	on conflict (stream, lane, reason, from_position) do update set next_position = excluded.next_position, crc = excluded.crc where c.next_position < excluded.next_position`

// Own makes states for streams that this table does not gate.
func (st *Store) Own(ctx context.Context, conn *pgx.Conn, streams []sdk.Stream) ([]*State, error) {
	found, err := st.known(ctx, conn, streams, noLock)
	if err != nil {
		return nil, err
	}
	out := make([]*State, 0, len(found))
	for k, s := range found {
		out = append(out, &State{Stream: k, Own: true, id: s.id})
	}
	return out, nil
}

// queueOwn notes with the rows that they are there.
func (st *Store) queueOwn(b *pgx.Batch, c *Change) {
	c.ran = c.State.ran
	if c.Add == nil {
		return
	}
	for _, h := range c.Add.Held() {
		if c.ran.Empty() || h.From < c.ran.From || h.From > c.ran.Next {
			c.ran = h
		}
		c.ran.Next = max(c.ran.Next, h.Next)
		b.Queue(st.t.expand(putOwn), c.State.id, c.ran.From, c.ran.Next, intervalSum(c.State.Stream, sdk.LaneOwn, "", c.ran))
	}
}

// own reads what the table holds of streams, gated or not.
func (st *Store) own(ctx context.Context, q querier, lane string, streams []sdk.Stream) (map[sdk.Stream]*sdk.StreamCoverage, error) {
	own, err := st.lane(ctx, q, lane, streams) // first, since a promotion moves it to raw
	if err != nil {
		return nil, err
	}
	out, err := st.lane(ctx, q, sdk.LaneRaw, streams)
	if err != nil {
		return nil, err
	}
	for k, c := range own {
		if out[k] != nil {
			c.Set.Merge(out[k].Set)
		}
		out[k] = c
	}
	return out, nil
}

// Join joins the intervals that sessions have left side by side. One that a
// transaction is working on is left for the next time.
func (st *Store) Join(ctx context.Context, conn *pgx.Conn, streams []sdk.Stream) error {
	found, err := st.find(ctx, conn, distinct(streams), noLock)
	if err != nil {
		return err
	}
	names := namesOf(found)
	rows, err := st.rows(ctx, conn, sdk.LaneOwn, names)
	if err != nil {
		return err
	}
	sets, count := map[streamID]*coverage.Set{}, map[streamID]int{}
	for _, i := range rows {
		if sets[i.stream] == nil {
			sets[i.stream] = &coverage.Set{}
		}
		i.addTo(sets[i.stream])
		count[i.stream]++
	}
	for id, set := range sets {
		if count[id] < 2*len(set.Held())+joinAfter {
			continue
		}
		if err := st.join(ctx, conn, id, names[id], set.Held()); err != nil {
			return err
		}
	}
	return nil
}

// joinAfter is how many intervals more than needed a stream may have.
const joinAfter = 32

func (st *Store) join(ctx context.Context, conn *pgx.Conn, id streamID, k sdk.Stream, held []coverage.Interval) error {
	return inTx(ctx, conn, func(tx pgx.Tx) error {
		b := &pgx.Batch{}
		for _, h := range held {
			b.Queue(st.t.expand(`delete from {coverage} where (tableoid, ctid) in (select tableoid, ctid from {coverage}
				where stream = $1 and lane = '' and reason = '' and from_position > $2 and next_position <= $3 for update skip locked)`), id, h.From, h.Next)
			b.Queue(st.t.expand(putOwn), id, h.From, h.Next, intervalSum(k, sdk.LaneOwn, "", h))
		}
		return tx.SendBatch(ctx, b).Close()
	})
}

// forgetOwn: the table is not the one whose rows were noted.
func (st *Store) forgetOwn(ctx context.Context, q querier) error {
	_, err := q.Exec(ctx, st.t.expand("delete from {coverage} c using {streams} s where c.stream = s.id and s.target = $1 and c.lane = ''"), st.target)
	return err
}
