package lane

import (
	"context"
	"slices"
	"time"

	"github.com/twg-io/twg/host/internal/sinksession"
	"github.com/twg-io/twg/internal/faultpoint"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// recordEvery is how far coverage may lag behind receipts. Lag is safe: whatever is
// unrecorded when the host dies is delivered again.
const recordEvery = 250 * time.Millisecond

// recordTimeout bounds one call of the store.
const recordTimeout = 30 * time.Second

// recordLoop stores coverage and floors as receipts arrive, until ctx ends.
func (l *Lane) recordLoop(ctx context.Context) {
	for fails := 0; ; {
		select {
		case <-l.wakeRecorder:
		case <-ctx.Done():
			return
		}
		if !sinksession.Pause(ctx, max(recordEvery, min(backoff.Delay(fails), 10*time.Second))) {
			return
		}
		if err := l.Settle(ctx); err != nil {
			fails++
			l.log.Warn("the lane's coverage was not recorded; trying again", "error", err)
			continue
		}
		fails = 0
	}
}

// Restate has the live floor of s recorded again if the store's, stored, has fallen back.
// If the lane has forgotten s, nothing of it is in flight, and the floor rises to end.
func (l *Lane) Restate(s sdk.Stream, stored, end int64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	switch st := l.streams[s]; {
	case st != nil && stored < st.storedFloor:
		st.storedFloor = stored
	case st == nil && stored < end:
		l.streams[s] = &stream{frontier: end, storedFloor: stored}
	default:
		return
	}
	wake(l.wakeRecorder)
}

// Settle records the receipts so far and the live floors immediately.
func (l *Lane) Settle(ctx context.Context) error {
	select {
	case l.recording <- struct{}{}:
		defer func() { <-l.recording }()
	case <-ctx.Done():
		return ctx.Err()
	}
	recs := l.takeUnrecorded()
	if len(recs) == 0 {
		return nil
	}
	faultpoint.Hit("cover")
	ctx, cancel := context.WithTimeout(ctx, recordTimeout)
	defer cancel()
	if err := l.cfg.Store.Record(ctx, l.cfg.Name, recs); err != nil {
		l.putBack(recs)
		return err
	}
	l.noteRecorded(recs)
	return nil
}

// takeUnrecorded removes and returns the pending coverage. The live floor advances
// past that coverage and past anything shed or given up, but never past a span that
// may still be delivered. Ended streams with nothing left to record are forgotten.
func (l *Lane) takeUnrecorded() []sdk.CoverageRecord {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.closed {
		return nil
	}
	unflushed := l.lowestUnflushed()
	var recs []sdk.CoverageRecord
	for s, st := range l.streams {
		open := st.lowestOpen(unflushed)
		floor := min(st.frontier, open)
		if floor <= st.storedFloor && len(st.held) == 0 && len(st.aside) == 0 {
			if open == none && !st.running {
				delete(l.streams, s)
			}
			continue
		}
		recs = append(recs, sdk.CoverageRecord{Stream: s, Held: merged(st.held), SetAside: merged(st.aside), LiveFloor: max(floor, st.storedFloor)})
		st.held, st.aside = nil, nil
	}
	return recs
}

// merged joins adjacent intervals, of which there is one per receipt.
func merged(in []coverage.Interval) []coverage.Interval {
	var set coverage.Set
	for _, i := range in {
		set.AddHeld(i)
	}
	return slices.Clone(set.Held())
}

func (l *Lane) putBack(recs []sdk.CoverageRecord) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, r := range recs {
		st := l.stream(r.Stream)
		st.held, st.aside = append(st.held, r.Held...), append(st.aside, r.SetAside...)
	}
	wake(l.wakeRecorder)
}

func (l *Lane) noteRecorded(recs []sdk.CoverageRecord) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, r := range recs {
		st := l.stream(r.Stream)
		st.storedFloor = max(st.storedFloor, r.LiveFloor)
	}
}
