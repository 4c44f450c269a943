package pgstore

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/twg-io/twg/internal/faultpoint"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// CompleteWindow ends a lease: what was done leaves the window, what cannot be
// recovered becomes windows of that state, and the rest is open again.
func (st *Store) CompleteWindow(ctx context.Context, conn *pgx.Conn, c sdk.WindowCompletion) error {
	n, err := st.CompleteWindows(ctx, conn, []sdk.WindowCompletion{c})
	if err == nil && n == 0 {
		return fmt.Errorf("complete window %d: %w", c.ID, errLease(c.ID, c.Fence))
	}
	return err
}

// CompleteWindows ends the leases that are not fenced, and counts them.
func (st *Store) CompleteWindows(ctx context.Context, conn *pgx.Conn, cs []sdk.WindowCompletion) (n int, _ error) {
	err := st.addingWindows(ctx, conn, func(tx pgx.Tx) error {
		n = 0
		lanes, err := st.leased(ctx, tx, cs)
		if err != nil {
			return err
		}
		b := keyedBatch()
		for lane, ends := range lanes {
			if err := st.queueEnds(ctx, tx, b, lane, ends); err != nil {
				return err
			}
			n += len(ends)
		}
		if err = tx.SendBatch(ctx, b).Close(); err == nil && n > 0 {
			faultpoint.Hit("complete")
		}
		return err
	})
	if err != nil {
		return 0, fmt.Errorf("complete a window: %w", err)
	}
	if n > 0 {
		faultpoint.Hit("complete") // a second time: it is, and nobody was told
	}
	return n, nil
}

// ending is a leased window with its completion.
type ending struct {
	window
	completion sdk.WindowCompletion
}

// leased locks the windows of the completions whose fence is the current one, and
// returns them by lane.
func (st *Store) leased(ctx context.Context, tx pgx.Tx, cs []sdk.WindowCompletion) (map[string][]ending, error) {
	b, lanes := keyedBatch(), map[string][]ending{}
	query := "select " + windowColumns + " from " + st.t.windows + " w join " + st.t.streams + " s on s.id = w.stream where " + claimed + " for update of w"
	for _, c := range cs {
		b.Queue(query, int64(c.ID), st.target, int64(c.Fence)).Query(func(rows pgx.Rows) error {
			found, err := pgx.CollectRows(rows, scanWindow)
			for _, w := range found {
				lanes[w.Lane] = append(lanes[w.Lane], ending{w, c})
			}
			return err
		})
	}
	return lanes, tx.SendBatch(ctx, b).Close()
}

// queueEnds asks the ledger what each completion leaves of its window.
func (st *Store) queueEnds(ctx context.Context, q querier, b *pgx.Batch, lane string, ends []ending) error {
	found := map[sdk.Stream]stream{}
	for _, e := range ends {
		found[e.Stream] = stream{id: e.stream, floor: e.rawFloor}
	}
	raw, err := st.accounts(ctx, q, sdk.LaneRaw, found)
	if err != nil {
		return err
	}
	accounts, err := st.accounts(ctx, q, lane, found)
	if err != nil {
		return err
	}
	var gone []int64
	for _, e := range ends {
		open, lost, err := accounts[e.Stream].Remains(e.Window, e.completion, &raw[e.Stream].Set)
		if err != nil {
			return err
		}
		if len(open) == 0 {
			gone = append(gone, int64(e.ID))
		}
		st.queueRemains(b, e.window, open, lost)
	}
	b.Queue("delete from "+st.t.windows+" where id = any($1)", gone)
	return nil
}

// queueRemains stores what remains of a window. The first part that is
// open keeps the id and the count of claims.
func (st *Store) queueRemains(b *pgx.Batch, w window, open, lost []coverage.Interval) {
	if len(open) > 0 {
		b.Queue("update "+st.t.windows+" set state = 'open', holder = '', lease_until = 'epoch', lease_version = lease_version + 1, from_position = $2, next_position = $3 where id = $1",
			int64(w.ID), open[0].From, open[0].Next)
		open = open[1:]
	}
	insert := func(i coverage.Interval, state sdk.WindowState) {
		b.Queue("insert into "+st.t.windows+" (target, lane, stream, state, from_position, next_position, retry_set_aside) values ($1, $2, $3, $4, $5, $6, $7)",
			st.target, w.Lane, w.stream, states[state], i.From, i.Next, w.RetrySetAside)
	}
	for _, i := range open {
		insert(i, sdk.WindowOpen)
	}
	for _, i := range lost {
		insert(i, sdk.WindowUnrecoverable)
	}
}
