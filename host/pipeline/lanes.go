package pipeline

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twg-io/twg/host/lane"
	"github.com/twg-io/twg/host/recovery"
	"github.com/twg-io/twg/host/typed"
	"github.com/twg-io/twg/sdk"
)

// addLanes creates a lane for each secondary that this host delivers to.
func (sec *secondaries) addLanes(b budget) {
	store, ok := sec.store.(sdk.RecoveryStore)
	if !ok || sec.cfg.Role == RoleRecovery {
		return
	}
	for _, s := range sec.cfg.Secondaries {
		var l *lane.Lane
		m, upcoming := newMeter(), func(most int) []sdk.Span { return l.Upcoming(most) }
		l = lane.New(lane.Config{
			Sent: m.sent, Answered: m.answered,
			Name: s.Name, Pipeline: sec.cfg.Name, Owner: sec.cfg.Owner, Sink: sec.liveSink(s, upcoming), Follows: s.Caps.Upserts, DurableFlush: s.Caps.FlushesLater(), Store: store,
			Check: sec.laneCheck(s), CheckEvery: recovery.CheckEvery,
			Buffer: s.buffer(), ShedNotice: s.ShedNotice, Weigh: b.charge, Attempts: s.attempts(),
			MaxAckDelay: sec.cfg.MaxAckDelay, FileAge: s.FileAge, Patient: sec.cfg.UntilCaughtUp, Limits: sec.cfg.Limits, Logger: sec.log,
		})
		sec.lanes = append(sec.lanes, meteredLane{l, m})
	}
}

// liveSink wraps a lane's sink so that it accepts raw batches even if it is typed.
func (sec *secondaries) liveSink(s Secondary, upcoming func(int) []sdk.Span) sdk.Sink {
	return s.Tables.Wrap(s.Sink, typed.Use{Path: typed.Live, Room: s.buffer(), Alarm: sec.postAlarm, Upcoming: upcoming})
}

func (sec *secondaries) laneNames() []string {
	names := make([]string, len(sec.lanes))
	for i := range names {
		names[i] = sec.cfg.Secondaries[i].Name
	}
	return names
}

func (sec *secondaries) beginStream(s sdk.Stream, position int64) {
	for _, l := range sec.lanes {
		l.Begin(s, position)
	}
}

func (sec *secondaries) dropStreams(streams []sdk.Stream) {
	for _, l := range sec.lanes {
		l.Drop(streams...)
	}
}

// shelveStreams lets the working lanes deliver what they have of streams that may stay
// unread for long. Recovery would take a window for each, however small.
func (sec *secondaries) shelveStreams(streams []sdk.Stream) {
	for _, l := range sec.lanes {
		if l.Status().Open {
			l.Shelve(streams...)
		} else {
			l.Drop(streams...)
		}
	}
}

// letGo returns the floors that a start must raise, once the lane has dropped what it
// still had below them. A shelved stream that goes on where it stopped needs none.
func (sec *secondaries) letGo(lane int, floors []sdk.CoverageRecord) (raise []sdk.CoverageRecord) {
	var streams []sdk.Stream
	for _, f := range floors {
		if !sec.lanes[lane].Continues(f.Stream, f.LiveFloor) {
			raise, streams = append(raise, f), append(streams, f.Stream)
		}
	}
	sec.lanes[lane].Drop(streams...)
	return raise
}

// sharedFrame counts the references to a frame.
type sharedFrame struct {
	refs atomic.Int32
	free func()
}

func (s *sharedFrame) release() {
	if s.refs.Add(-1) == 0 && s.free != nil {
		s.free()
	}
}

// share lets the lanes keep an item's frame after the gating path has released it.
func (sec *secondaries) share(it *item) {
	if len(sec.lanes) == 0 {
		return
	}
	it.frame = &sharedFrame{free: it.batch.Free}
	it.frame.refs.Store(1)
	it.batch.Free = it.frame.release
}

// runProgress is what offer needs to know from assignments.
type runProgress interface {
	isRunning(run uint64) bool
	frontier(run uint64) (int64, bool)
}

// offer hands the lanes what a receipt made durable. Spans of ended runs are left to
// recovery, because the next owner's floor lies above them.
func (sec *secondaries) offer(it *item, outcomes []sdk.Outcome, runs runProgress) {
	if len(sec.lanes) == 0 {
		return
	}
	var spans []sdk.Span
	var rows []sdk.RowRange
	for k := range outcomes {
		o := &outcomes[k]
		if o.Kind != sdk.Durable || o.From == o.Next || !runs.isRunning(o.Run) {
			continue
		}
		i := it.span(o.Stream, o.Run)
		s := it.batch.Spans[i]
		s.From, s.Next, s.Epoch = o.From, o.Next, sdk.Epoch{} // the epoch is valid only at the gating sink
		spans, rows = append(spans, s), append(rows, it.rowsWithin(i, o.From, o.Next))
	}
	for _, l := range sec.lanes {
		if len(spans) > 0 {
			it.frame.refs.Add(1)
			l.Offer(&sdk.Batch{Frame: it.batch.Frame, IDs: it.batch.IDs, Spans: spans, Free: it.frame.release}, rows)
		}
	}
}

// advanceAll follows a receipt, which moves all streams of the batch if it completes it.
func (sec *secondaries) advanceAll(it *item, runs runProgress) {
	for i := 0; len(sec.lanes) > 0 && i < len(it.batch.Spans); i++ {
		sec.advance(it.batch.Spans[i].Stream, it.batch.Spans[i].Run, runs)
	}
}

// advance tells the lanes a run's frontier. All that is durable must have been offered.
func (sec *secondaries) advance(s sdk.Stream, run uint64, runs runProgress) {
	if frontier, ok := runs.frontier(run); ok {
		for _, l := range sec.lanes {
			l.Advance(s, frontier)
		}
	}
}

// wouldOverflow reports whether a file of this size could overflow a lane. Lanes get
// a file's records all at once, and shed what their buffers cannot take.
func (sec *secondaries) wouldOverflow(charge int64) bool {
	for i := range sec.cfg.Secondaries {
		if charge > sec.cfg.Secondaries[i].buffer()/2 {
			return true
		}
	}
	return false
}

const recordTimeout = 2 * time.Second

// recordCoverage stores what the lanes have delivered, quickly enough for a revoke.
func (sec *secondaries) recordCoverage(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, recordTimeout)
	defer cancel()
	sec.eachLane(func(l *lane.Lane) {
		if err := l.Settle(ctx); err != nil {
			sec.log.Debug("record a lane's coverage", "error", err)
		}
	})
}

func (sec *secondaries) eachLane(f func(*lane.Lane)) {
	var wg sync.WaitGroup
	for _, l := range sec.lanes {
		wg.Go(func() { f(l.Lane) })
	}
	wg.Wait()
}
