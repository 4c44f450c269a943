package pgstore

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/twg-io/twg/internal/faultpoint"
	"github.com/twg-io/twg/sdk"
)

// free is the window that a claim takes: of those that are open or whose lease has
// expired the one with the fewest claims, then the oldest, past those that others are
// just taking. So one that comes to nothing each time keeps none from work. One that the
// caller has watched expire is taken even if the server's clock, which may have
// been set back, says otherwise: the fence keeps that right.
//
// Comparing arrays keeps the planner from searching the whole lane for an id.
const (
	free    = "w.target = $1 and w.lane = $2 and (w.state = 'open' or w.state = 'claimed' and w.lease_until <= now()) order by w.fence, w.id limit 1"
	watched = "w.id = $5 and array[w.target, w.lane] = array[$1, $2] and w.state in ('open', 'claimed') and w.lease_version = $6"
	// claimed is a window by its id, target and current fence.
	claimed = "w.id = $1 and array[w.target] = array[$2] and " + fenced + " and w.state = 'claimed'"
)

// ClaimWindows leases a window for each claim that finds a free one.
func (st *Store) ClaimWindows(ctx context.Context, conn *pgx.Conn, claims []sdk.WindowClaim) (out []sdk.RecoveryWindow, _ error) {
	b := keyedBatch()
	for _, c := range claims {
		if c.TTL <= 0 {
			return nil, sdk.Errorf(sdk.KindRejected, "claim a window of lane "+c.Lane, "a lease of %v", c.TTL)
		}
		st.queueClaim(b, c, &out)
	}
	err := inTx(ctx, conn, func(tx pgx.Tx) error {
		err := tx.SendBatch(ctx, b).Close()
		if len(out) > 0 {
			faultpoint.Hit("claim")
		}
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("claim a window of lane %s: %w", claims[0].Lane, err)
	}
	if len(out) > 0 {
		faultpoint.Hit("claim") // a second time: nobody knows of the lease
	}
	return out, nil
}

func (st *Store) queueClaim(b *pgx.Batch, c sdk.WindowClaim, out *[]sdk.RecoveryWindow) {
	which, args := free, []any{st.target, c.Lane, strings.ToValidUTF8(c.Holder, "?"), c.TTL.Microseconds()}
	if c.ID != 0 {
		which, args = watched, append(args, int64(c.ID), int64(c.LeaseVersion))
	}
	b.Queue(`with free as materialized (select w.id from `+st.t.windows+` w where `+which+` for update skip locked),
		w as (update `+st.t.windows+` u set state = 'claimed', holder = $3, fence = u.fence + 1, lease_version = u.lease_version + 1, lease_until = now() + $4::bigint * interval '1 microsecond'
			where u.id = (select id from free) returning u.*)
		select `+windowColumns+` from w join `+st.t.streams+` s on s.id = w.stream`, args...).Query(func(rows pgx.Rows) (err error) {
		*out, err = pgx.AppendRows(*out, rows, scanRecoveryWindow)
		return err
	})
}

// RenewWindows gives leases their full time again, and returns the new version of the last.
// One that has expired is renewed, too, as long as nobody else has claimed the window.
func (st *Store) RenewWindows(ctx context.Context, conn *pgx.Conn, leases []sdk.WindowLease, ttl time.Duration) (version uint64, _ error) {
	b := keyedBatch()
	for _, l := range leases {
		b.Queue("update "+st.t.windows+" w set lease_version = lease_version + 1, lease_until = now() + $4::bigint * interval '1 microsecond' where "+claimed+" returning lease_version",
			int64(l.ID), st.target, int64(l.Fence), ttl.Microseconds()).QueryRow(func(row pgx.Row) error {
			if err := row.Scan(&version); !errors.Is(err, pgx.ErrNoRows) {
				return err
			}
			return errLease(l.ID, l.Fence)
		})
	}
	if err := conn.SendBatch(ctx, b).Close(); err != nil {
		return 0, fmt.Errorf("renew the lease of a window: %w", err)
	}
	return version, nil
}

func errLease(id, fence uint64) error {
	return sdk.Errorf(sdk.KindFenced, "", "claim %d of window %d is not the current one: the lease expired and another has it, or the window is complete", fence, id)
}
