package ledger

import (
	"strings"
	"time"

	"github.com/twg-io/twg/sdk"
)

// ClaimWindow leases a window, or returns nil if none is free.
func (tx *Tx) ClaimWindow(c sdk.WindowClaim) (*sdk.RecoveryWindow, error) {
	if tx.env.Now != nil && c.TTL <= 0 {
		return nil, rejected("a lease of %v would never hold", c.TTL)
	}
	w, found := tx.choose(c)
	if !found {
		return nil, nil
	}
	w.State, w.Holder = sdk.WindowClaimed, strings.ToValidUTF8(c.Holder, "?")
	w.Fence++
	claimed := tx.extend(w, c.TTL)
	return &claimed, nil
}

// choose prefers the window with the fewest claims, so that one which fails each
// time does not keep the others waiting, and then the oldest.
func (tx *Tx) choose(c sdk.WindowClaim) (best Window, found bool) {
	if c.ID != 0 {
		w, ok := tx.window(c.ID)
		return w, ok && w.Lane == c.Lane && tx.free(w, c)
	}
	tx.eachWindow(c.Lane, func(w Window) {
		if tx.free(w, c) && (!found || w.Fence < best.Fence || w.Fence == best.Fence && w.ID < best.ID) {
			best, found = w, true
		}
	})
	return best, found
}

// free believes a caller that has watched a lease expire rather than the clock,
// which may have been set back. The fence keeps that safe.
func (tx *Tx) free(w Window, c sdk.WindowClaim) bool {
	switch {
	case w.State == sdk.WindowUnrecoverable:
		return false
	case c.ID != 0:
		return w.LeaseVersion == c.LeaseVersion
	}
	return w.State == sdk.WindowOpen || tx.withLease(w).Lease == 0
}

// RenewWindow gives a lease its full time again, even one that has expired, as
// long as nobody else has claimed the window.
func (tx *Tx) RenewWindow(id, fence uint64, ttl time.Duration) (version uint64, _ error) {
	w, err := tx.leased(id, fence)
	if err != nil {
		return 0, err
	}
	return tx.extend(w, ttl).LeaseVersion, nil
}

func (tx *Tx) extend(w Window, ttl time.Duration) sdk.RecoveryWindow {
	w.LeaseVersion++
	if tx.env.Now != nil {
		w.Expires = tx.env.Now().Add(ttl)
	}
	return tx.putWindow(w)
}

// leased returns the window if fence is that of its current claim.
func (tx *Tx) leased(id, fence uint64) (Window, error) {
	w, ok := tx.window(id)
	switch {
	case !ok:
		return w, fenced("window %d is complete, or was never planned", id)
	case w.State != sdk.WindowClaimed || w.Fence != fence:
		return w, fenced("window %d is %s with fence %d (holder %q), the call has fence %d", id, w.State, w.Fence, w.Holder, fence)
	}
	return w, nil
}

func (tx *Tx) withLease(w Window) sdk.RecoveryWindow {
	w.Lease = sdk.NoClock
	if tx.env.Now != nil {
		w.Lease = max(0, w.Expires.Sub(tx.env.Now()))
	}
	return w.RecoveryWindow
}
