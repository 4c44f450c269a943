package pgstore

import (
	"context"

	"github.com/jackc/pgx/v5"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/ledger"
)

// accounts reads a lane's coverage of streams in the form that the ledger's rules take.
func (st *Store) accounts(ctx context.Context, q querier, lane string, found map[sdk.Stream]stream) (map[sdk.Stream]*ledger.Account, error) {
	stored, err := st.laneOf(ctx, q, lane, found)
	out := map[sdk.Stream]*ledger.Account{}
	for s, c := range stored {
		out[s] = &ledger.Account{Key: ledger.Key{Lane: lane, Stream: s}}
		out[s].Apply(ledger.Delta{Held: c.Set.Held(), Void: c.Set.Voids(), SetAside: c.SetAside})
	}
	return out, err
}

// withdrawal returns a test for those of the windows that the lane's coverage
// withdraws. Unless one of them is unrecoverable, it reads nothing.
func (st *Store) withdrawal(ctx context.Context, q querier, lane string, ws []sdk.RecoveryWindow) (func(sdk.RecoveryWindow) bool, error) {
	var streams []sdk.Stream
	for _, w := range ws {
		if w.State == sdk.WindowUnrecoverable {
			streams = append(streams, w.Stream)
		}
	}
	if len(streams) == 0 {
		return func(sdk.RecoveryWindow) bool { return false }, nil
	}
	found, err := st.find(ctx, q, distinct(streams), noLock)
	if err != nil {
		return nil, err
	}
	accounts, err := st.accounts(ctx, q, lane, found)
	return func(w sdk.RecoveryWindow) bool { return accounts[w.Stream] != nil && accounts[w.Stream].Withdraws(w) }, err
}

// withdraw deletes the windows that are withdrawn, and returns the others. It skips
// rows that another transaction is deleting, so that neither waits for the other.
func (st *Store) withdraw(ctx context.Context, q querier, lane string, ws []sdk.RecoveryWindow) (left []sdk.RecoveryWindow, _ error) {
	withdrawn, err := st.withdrawal(ctx, q, lane, ws)
	if err != nil {
		return nil, err
	}
	var ids []int64
	for _, w := range ws {
		if withdrawn(w) {
			ids = append(ids, int64(w.ID))
		} else {
			left = append(left, w)
		}
	}
	if len(ids) > 0 {
		_, err = q.Exec(ctx, st.t.expand("delete from {windows} where id in (select id from {windows} where id = any($1) and state = 'unrecoverable' for update skip locked)"), ids)
	}
	return left, err
}

// queueUnrecoverable reads the streams' unrecoverable windows into out.
func (st *Store) queueUnrecoverable(b *pgx.Batch, lane string, ids []streamID, out *[]sdk.RecoveryWindow) {
	query := "select " + windowColumns + " from " + st.t.windows + " w join " + st.t.streams + " s on s.id = w.stream where w.stream = any($1) and w.lane = $2 and w.state = 'unrecoverable'"
	b.Queue(query, ids, lane).Query(func(rows pgx.Rows) (err error) {
		*out, err = pgx.CollectRows(rows, scanRecoveryWindow)
		return err
	})
}
