package recovery

import (
	"cmp"
	"context"
	"math"
	"slices"
	"time"

	"github.com/twg-io/twg/sdk"
)

// maxGroup is the most windows in a group.
const maxGroup = 1024

// maxMixed is the most records of other topics in a group for typed files. With a table
// for each topic, a longer group would make a file for each at every flush.
const maxMixed = 16_384

// groupSize is the most windows that a group with w may have.
func (r *Worker) groupSize(w *sdk.RecoveryWindow) int {
	if r.searcher.searches[w.ID] != nil || r.blocked(w.Stream) {
		return 1
	}
	return cmp.Or(r.smaller[w.ID], maxGroup)
}

// withCompany claims further windows, as many as there is room for. It does so only
// after a claim that went well: during an outage, every group would fail.
func (r *Worker) withCompany(ctx context.Context, first *sdk.RecoveryWindow) []sdk.RecoveryWindow {
	alone := []sdk.RecoveryWindow{*first}
	if !r.steady && r.needsMoreRoom(first) {
		_ = r.list(ctx, first) // only for the next claim to compare with
	}
	if r.cfg.Bulk == nil || !r.steady || r.groupSize(first) == 1 || r.roomBeside(first) <= 0 && r.abreast() == 1 {
		return alone
	}
	more, err := r.claimCompany(ctx, first)
	if err != nil {
		r.log.Warn("windows could not be claimed together; going on with one", "error", err)
	}
	return append(alone, more...)
}

func (r *Worker) claimCompany(ctx context.Context, first *sdk.RecoveryWindow) ([]sdk.RecoveryWindow, error) {
	queue, err := r.queueBehind(ctx, first)
	if err != nil {
		return nil, err
	}
	var claims []sdk.WindowClaim
	for _, w := range r.choose(first, queue) {
		claims = append(claims, sdk.WindowClaim{Lane: r.cfg.Lane, Holder: r.cfg.Owner, TTL: r.cfg.LeaseTTL, ID: w.ID, LeaseVersion: w.LeaseVersion})
		w.State, w.Lease, w.LeaseVersion = sdk.WindowClaimed, r.cfg.LeaseTTL, w.LeaseVersion+1 // by this host or another
	}
	if len(claims) == 0 {
		return nil, nil
	}
	return r.cfg.Bulk.ClaimWindows(ctx, claims)
}

// choose takes windows from the front of the queue: one of each stream, and only those
// that have had as many claims and as much trouble as first.
func (r *Worker) choose(first *sdk.RecoveryWindow, queue []sdk.RecoveryWindow) (out []*sdk.RecoveryWindow) {
	size, room := r.groupSize(first), r.roomBeside(first)
	streams, mixed := map[sdk.Stream]bool{first.Stream: true}, 0.0
	for i := 0; i < len(queue) && queue[i].Fence == first.Fence-1 && len(streams) < size; i++ {
		w := &queue[i]
		if streams[w.Stream] || !r.free(w) || r.groupSize(w) != size {
			continue
		}
		if w.Stream.Topic != first.Stream.Topic && r.cfg.TablePerTopic && r.cfg.SinkInFiles {
			if mixed+r.records(w) > maxMixed {
				continue
			}
			mixed += r.records(w)
		}
		if room -= r.records(w); room < 0 && !r.goesAbreast(first, w, len(streams)) {
			break
		}
		out, streams[w.Stream] = append(out, w), true
	}
	return out
}

// queueBehind returns the windows that the store would offer after first. They are
// listed again only if first is large or new to the list: a claim names the version of its lease,
// so one that is out of date just fails.
func (r *Worker) queueBehind(ctx context.Context, first *sdk.RecoveryWindow) (_ []sdk.RecoveryWindow, err error) {
	before := sdk.RecoveryWindow{ID: first.ID, Fence: first.Fence - 1}
	at, listed := slices.BinarySearchFunc(r.queue, before, byTurn)
	if listed && r.free(&r.queue[at]) && !r.needsMoreRoom(first) {
		return r.queue[at+1:], nil
	}
	err = r.list(ctx, first)
	at, _ = slices.BinarySearchFunc(r.queue, before, byTurn)
	return r.queue[at:], err
}

func (r *Worker) list(ctx context.Context, first *sdk.RecoveryWindow) error {
	now, err := r.cfg.Store.Windows(ctx, r.cfg.Lane)
	slices.SortFunc(now, byTurn)
	r.queue, r.shared = now, r.othersAtWork(first, now)
	return err
}

func byTurn(a, b sdk.RecoveryWindow) int {
	return cmp.Or(cmp.Compare(a.Fence, b.Fence), cmp.Compare(a.ID, b.ID))
}

// free reports whether a window was open, or its lease over, when it was listed.
func (r *Worker) free(w *sdk.RecoveryWindow) bool {
	if w.State != sdk.WindowClaimed {
		return w.State == sdk.WindowOpen
	}
	seen, watched := r.watched[w.ID]
	return w.Lease == 0 || watched && seen.version == w.LeaseVersion && time.Since(seen.since) >= r.cfg.LeaseTTL
}

// roomBeside is how many more records w's group may have. As a rule a group is no larger
// than a window, which leaves work for other hosts. But every group reads its files anew.
// Windows that go abreast need no room.
func (r *Worker) roomBeside(w *sdk.RecoveryWindow) float64 {
	if r.cfg.RawInFiles {
		return math.Inf(1)
	}
	return float64(r.cfg.WindowRows) - r.records(w)
}

// records estimates how many a window has.
func (r *Worker) records(w *sdk.RecoveryWindow) float64 {
	return float64(w.Next-w.From) / cmp.Or(r.spread[w.Stream], r.lastSpread, 1)
}
