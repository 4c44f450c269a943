package pipeline

import (
	"context"
	"fmt"
	"time"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/ledger"
)

// This file judges what hosts do with windows and leases.

// simLease is the newest claim of a window, as the world saw it.
type simLease struct {
	fence   uint64
	changed time.Time
	expires time.Time // by the store's clock
	over    bool      // a host was told so
}

func (s *sim) noteLease(id, fence uint64, ttl time.Duration) {
	s.leases[id] = simLease{fence, time.Now(), s.now().Add(ttl), false}
}

func (r simRaw) PlanWindows(ctx context.Context, lane string, ws []sdk.RecoveryWindow) (out []sdk.RecoveryWindow, _ error) {
	err := r.try(ctx, "plan", lane, func() (err error) {
		out, err = decide(r.h, func(store sdk.RecoveryStore) ([]sdk.RecoveryWindow, error) {
			planned, err := store.PlanWindows(ctx, lane, ws)
			if len(planned) > 0 { // a real store begins to count at random
				r.h.s.ledger.Apply(ledger.Change{NextID: planned[0].ID})
			}
			return planned, err
		})
		r.h.s.planned(r.h.name, lane, ws, out)
		return err
	})
	return out, err
}

// planned checks that nothing is planned that may still come live. The lock is held.
func (s *sim) planned(who, lane string, asked, inserted []sdk.RecoveryWindow) {
	for _, w := range asked {
		p := s.byKey[w.Stream]
		if floor := s.lane(lane).part(p).Floor; w.Next > floor {
			s.wrong("a window [%d,%d) of %s above the live floor %d of lane %s", w.From, w.Next, p.name, floor, lane)
		}
		if len(inserted) > 0 && inserted[0].Window == w.Window {
			inserted = inserted[1:]
			s.step("window planned", lane, p, w.From, w.Next)
		} else {
			s.step("overlap refused", who, p, w.From, w.Next)
		}
	}
}

func (r simRaw) Windows(ctx context.Context, lane string) ([]sdk.RecoveryWindow, error) {
	return consult(ctx, r, "windows", lane, func(store sdk.RecoveryStore) ([]sdk.RecoveryWindow, error) {
		ws, err := store.Windows(ctx, lane)
		for _, w := range ws {
			if lease, held := r.h.s.leases[w.ID]; held && w.Lease == 0 {
				lease.over = true
				r.h.s.leases[w.ID] = lease
			}
		}
		return ws, err
	})
}

func (r simRaw) ClaimWindow(ctx context.Context, c sdk.WindowClaim) (out *sdk.RecoveryWindow, _ error) {
	s := r.h.s
	err := r.try(ctx, "claim", c.Lane, func() (err error) {
		out, err = decide(r.h, func(store sdk.RecoveryStore) (*sdk.RecoveryWindow, error) {
			return store.ClaimWindow(ctx, s.bentClaim(c))
		})
		if err != nil {
			s.step("claim refused", r.h.name, nil, 0, 0)
		} else if out != nil {
			s.claimed(r.h.name, out, c)
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	return out, nil
}

// bentClaim is where the flaw lease-unchecked takes somebody's window. The lock is held.
func (s *sim) bentClaim(c sdk.WindowClaim) sdk.WindowClaim {
	if s.bug == "lease-unchecked" {
		for _, w := range s.tx().Windows(c.Lane) {
			if c.ID == 0 && w.State == sdk.WindowClaimed {
				c.ID, c.LeaseVersion = w.ID, w.LeaseVersion
			}
		}
	}
	return c
}

// bentFence is where the flaw no-fence lets any fence pass. The lock is held.
func (s *sim) bentFence(id, fence uint64) uint64 {
	if s.bug == "no-fence" {
		return s.leases[id].fence
	}
	return fence
}

// claimed checks that nobody else could still count on the window. The lock is held.
func (s *sim) claimed(who string, w *sdk.RecoveryWindow, c sdk.WindowClaim) {
	p := s.byKey[w.Stream]
	if old, held := s.leases[w.ID]; held {
		s.step("lease expired", who, p, w.From, w.Next)
		switch {
		case c.ID != 0 && !old.over && time.Since(old.changed) < c.TTL:
			s.wrong("INV6: %s takes a window of %s whose lease changed %v ago, its own lasts %v", who, p.name, time.Since(old.changed), c.TTL)
		case c.ID == 0 && (s.noClock || s.now().Before(old.expires)):
			s.wrong("INV6: %s takes a window of %s whose lease lasts %v", who, p.name, old.expires.Sub(s.now()))
		}
	}
	s.noteLease(w.ID, w.Fence, c.TTL)
	s.step("window claimed", who, p, w.From, w.Next)
}

// place names a window by what does not differ from run to run.
func (s *sim) place(id uint64) string {
	s.mu.Lock()
	defer s.mu.Unlock()
	if w, ok := s.ledger.Window(id); ok {
		return fmt.Sprint(w.Lane, w.Stream, w.From)
	}
	return ""
}

func (r simRaw) RenewWindow(ctx context.Context, id, fence uint64, ttl time.Duration) (version uint64, _ error) {
	s := r.h.s
	err := r.try(ctx, "renew", s.place(id), func() (err error) {
		version, err = decide(r.h, func(store sdk.RecoveryStore) (uint64, error) {
			return store.RenewWindow(ctx, id, s.bentFence(id, fence), ttl)
		})
		if err != nil {
			s.step("window fenced", r.h.name, nil, 0, 0)
			return err
		}
		w, _ := s.ledger.Window(id)
		s.noteLease(id, w.Fence, ttl)
		s.note(simEvent{time.Since(s.began), "lease renewed", r.h.name, s.byKey[w.Stream].name, w.From, w.Next})
		return nil
	})
	return version, err
}

func (r simRaw) CompleteWindow(ctx context.Context, c sdk.WindowCompletion) error {
	s, bent := r.h.s, c
	return r.try(ctx, "complete", s.place(c.ID), func() error {
		w, _ := s.ledger.Window(c.ID)
		bent.Fence = s.bentFence(c.ID, c.Fence)
		_, err := decide(r.h, func(store sdk.RecoveryStore) (any, error) { return nil, store.CompleteWindow(ctx, bent) })
		switch {
		case err == nil:
			s.completed(r.h.name, w, c)
		case sdk.KindOf(err) == sdk.KindRejected:
			s.checkDone(w, c)
		default:
			s.step("window fenced", r.h.name, nil, 0, 0)
		}
		return err
	})
}

// checkDone checks that a host calls nothing done that raw ever held and the lane
// lacks, unless it may have been taken back meanwhile. The lock is held.
func (s *sim) checkDone(w ledger.Window, c sdk.WindowCompletion) {
	l, p := s.lane(w.Lane), s.byKey[w.Stream]
	lacks := held(p.cov.Without(append(l.part(p).SetAside(), l.part(p).Set.Held()...)), c.Done)
	if len(lacks) > 0 && !l.target.restored {
		s.wrong("a window is complete at %d of %s, which lane %s lacks", lacks[0].From, p.name, l.name)
	}
}

// completed checks that the completion was the newest claim's. The lock is held.
func (s *sim) completed(who string, w ledger.Window, c sdk.WindowCompletion) {
	p := s.byKey[w.Stream]
	if newest := s.leases[w.ID].fence; c.Fence != newest {
		s.wrong("INV6: %s completes a window of %s with fence %d, it was claimed again with %d", who, p.name, c.Fence, newest)
	}
	delete(s.leases, w.ID)
	s.checkDone(w, c)
	for _, i := range c.Unrecoverable {
		s.step("unrecoverable", who, p, i.From, i.Next)
	}
	if left, ok := s.ledger.Window(w.ID); ok {
		s.step("prefix completed", who, p, w.From, left.From)
	} else {
		s.step("window completed", who, p, w.From, w.Next)
	}
}
