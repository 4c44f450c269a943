package pipeline

import (
	"bytes"
	"context"
	"errors"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twg-io/twg/host/flow"
	"github.com/twg-io/twg/sdk"
)

// following runs a pipeline that follows its source while look looks at it.
func following(t *testing.T, change func(*Config, *fakeTopic, *fakeSink), look func(p *Pipeline, topic *fakeTopic, sink *fakeSink)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		topic, sink := newTopic(2, 30), &fakeSink{store: newStore()}
		cfg := config(topic, sink)
		cfg.UntilCaughtUp = false
		change(&cfg, topic, sink)
		ctx, cancel := context.WithCancel(t.Context())
		done, p := make(chan error, 1), New(cfg)
		go func() { done <- p.Run(ctx) }()
		time.Sleep(time.Second)
		look(p, topic, sink)
		cancel()
		if err := <-done; err != nil {
			t.Error(err)
		}
	})
}

func total(h *Histogram) (n uint64) {
	for _, c := range h.Counts {
		n += c
	}
	return n
}

// near: the loop's ticks are apart by up to a second.
func near(got, want time.Duration) bool { return got > want-2*time.Second && got < want+2*time.Second }

// What the sink has not confirmed grows old, and is gone with its receipt.
func TestObserveUnacknowledged(t *testing.T) {
	following(t, func(c *Config, _ *fakeTopic, s *fakeSink) { s.hold, c.MaxAckDelay = true, 30*time.Second }, func(p *Pipeline, topic *fakeTopic, _ *fakeSink) {
		time.Sleep(19 * time.Second)
		s := p.Status()
		o := s.Observed
		if !near(time.Since(o.Oldest), 20*time.Second) || o.Batches == 0 || !o.Uncommitted.IsZero() || total(&o.Latency) != 0 {
			t.Errorf("after 20s: %+v", o)
		}
		for _, st := range s.Streams {
			if !near(st.LagAge, 20*time.Second) {
				t.Errorf("lag of %s is %s old", st.Stream, st.LagAge)
			}
		}
		batches := o.Batches
		time.Sleep(15 * time.Second)
		s = p.Status()
		o = s.Observed
		if !o.Oldest.IsZero() || o.Batches != 0 || total(&o.Latency) != uint64(batches) || !near(time.Duration(o.Latency.Sum*1e9)/time.Duration(batches), 30*time.Second) {
			t.Errorf("after 35s: %+v", o)
		}
		if total(&o.BatchRecords) != uint64(batches) || o.BatchRecords.Sum != 60 || total(&o.BatchBytes) != uint64(batches) {
			t.Errorf("sizes: %+v", o)
		}
		for _, st := range s.Streams {
			if st.LagAge != 0 || st.Lag() != 0 || topic.committedAt(st.Stream) != 30 {
				t.Errorf("%+v", st)
			}
		}
	})
}

// Before the first commit, what the source has lost is no lag.
func TestLagBeforeTheFirstCommit(t *testing.T) {
	following(t, func(c *Config, topic *fakeTopic, s *fakeSink) {
		for part := range topic.ends {
			topic.starts[part] = 20
		}
		topic.commitErr, s.hold, c.MaxAckDelay, c.OnGap = errors.New("no coordinator"), true, 30*time.Second, GapContinue
	}, func(p *Pipeline, topic *fakeTopic, _ *fakeSink) {
		for _, st := range p.Status().Streams {
			if st.Committed >= 0 || st.Lag() != 10 {
				t.Errorf("%+v: a lag of %d, want 10 of 30", st, st.Lag())
			}
		}
		topic.mu.Lock()
		topic.commitErr = nil
		topic.mu.Unlock()
		time.Sleep(45 * time.Second)
		for _, st := range p.Status().Streams {
			if st.Committed != 30 || st.Lag() != 0 {
				t.Errorf("%+v: a lag of %d, and everything is committed", st, st.Lag())
			}
		}
	})
}

// What is durable and cannot be committed is dated, with the reason, and is
// gone once it can.
func TestObserveUncommitted(t *testing.T) {
	setErr := func(topic *fakeTopic, err error) {
		topic.mu.Lock()
		defer topic.mu.Unlock()
		topic.commitErr = err
	}
	following(t, func(_ *Config, topic *fakeTopic, _ *fakeSink) { topic.commitErr = errors.New("no coordinator") }, func(p *Pipeline, topic *fakeTopic, _ *fakeSink) {
		time.Sleep(59 * time.Second)
		o := p.Status().Observed
		if !near(time.Since(o.Uncommitted), time.Minute) || !near(time.Since(o.CommitSince), time.Minute) || !o.Oldest.IsZero() {
			t.Errorf("after a minute: %+v", o)
		}
		if o.CommitFailures < 3 || o.Commits != o.CommitFailures || o.CommitError == nil || !strings.Contains(o.CommitError.Error(), "no coordinator") {
			t.Errorf("commits: %+v", o)
		}
		setErr(topic, nil)
		time.Sleep(15 * time.Second)
		if o := p.Status().Observed; !o.Uncommitted.IsZero() || o.CommitError != nil || !o.CommitSince.IsZero() || o.Commits == o.CommitFailures {
			t.Errorf("after commits work: %+v", o)
		}
	})
}

// A source that has failed, and topics that it cannot read, are told and dated.
func TestObserveSource(t *testing.T) {
	var src *fakeSource
	following(t, func(c *Config, _ *fakeTopic, _ *fakeSink) { src = c.Source.(*fakeSource) }, func(p *Pipeline, _ *fakeTopic, _ *fakeSink) {
		if st, o := p.Status().Flow, p.Status().Observed; !o.SourceOpen || o.SourceError != nil || o.Pending != "" || st.Granted <= 0 {
			t.Errorf("well: %+v", o)
		}
		src.reader().ev.Topics([]sdk.Topic{{Name: "a", Presence: sdk.TopicPending, Reason: "nobody answers"}, {Name: "b", Presence: sdk.TopicAbsent, Reason: "no such topic"}, {Name: "c", Presence: sdk.TopicThere}, {Name: "c", Presence: sdk.TopicPending, Reason: "a part is elsewhere"}})
		time.Sleep(5 * time.Second)
		src.reader().ev.Topics([]sdk.Topic{{Name: "a", Presence: sdk.TopicPending, Reason: "still nobody"}, {Name: "c", Presence: sdk.TopicThere}, {Name: "c", Presence: sdk.TopicPending, Reason: "a part is elsewhere"}})
		o := p.Status().Observed
		if o.Pending != `topic "a" cannot be read: still nobody` || !near(time.Since(o.PendingSince), 5*time.Second) || o.Absent != "" || !o.AbsentSince.IsZero() {
			t.Errorf("pending: %+v", o)
		}
		src.reader().ev.Fail(errors.New("it broke"))
		synctest.Wait()
		o = p.Status().Observed
		if o.SourceOpen || o.SourceError == nil || o.SourceSince.IsZero() || o.Pending != "" && o.Pending != `topic "a" cannot be read: still nobody` {
			t.Errorf("failed: %+v", o)
		}
		time.Sleep(time.Second)
		if o := p.Status().Observed; !o.SourceOpen || o.SourceError != nil || !o.SourceSince.IsZero() || o.Pending != "" {
			t.Errorf("open again: %+v", o)
		}
	})
}

// Streams that are assigned and cannot be started are told and dated, with the
// reason, and where they stand is not known.
func TestObserveIdle(t *testing.T) {
	var fails atomic.Bool
	fails.Store(true)
	following(t, func(_ *Config, _ *fakeTopic, s *fakeSink) {
		s.onAcquired = func() error {
			if fails.Load() {
				return errors.New("the table is locked")
			}
			return nil
		}
	}, func(p *Pipeline, _ *fakeTopic, _ *fakeSink) {
		time.Sleep(59 * time.Second)
		s := p.Status()
		if o := s.Observed; !near(time.Since(o.IdleSince), time.Minute) || !strings.HasPrefix(o.Idle, "2 of 2 streams") || !strings.Contains(o.Idle, "the table is locked") {
			t.Errorf("after a minute: %q since %s", o.Idle, o.IdleSince)
		}
		for _, st := range s.Streams {
			if st.Began != sdk.NoPosition || st.Frontier != sdk.NoPosition || st.Tail != sdk.NoPosition {
				t.Errorf("where it stands is not known: %+v", st)
			}
		}
		fails.Store(false)
		time.Sleep(15 * time.Second)
		s = p.Status()
		if o := s.Observed; o.Idle != "" || !o.IdleSince.IsZero() {
			t.Errorf("once they are read: %q since %s", o.Idle, o.IdleSince)
		}
		for _, st := range s.Streams {
			if st.Began != 0 || st.Frontier != 30 || st.Tail != 30 {
				t.Errorf("%+v", st)
			}
		}
	})
}

// A sink without a session is dated by its first failure, not the newest.
func TestObserveSink(t *testing.T) {
	following(t, func(*Config, *fakeTopic, *fakeSink) {}, func(p *Pipeline, _ *fakeTopic, s *fakeSink) {
		s.mu.Lock()
		w := s.writer
		s.mu.Unlock()
		w.ses.Fail(errors.New("connection reset"))
		synctest.Wait()
		if o := p.Status().Observed; o.SinkSince.IsZero() {
			t.Errorf("down: %+v", o)
		}
		time.Sleep(time.Second)
		if s := p.Status(); !s.Observed.SinkSince.IsZero() || !s.SinkOpen {
			t.Errorf("up again: %+v", s)
		}
	})
}

// A secondary's live lane is measured as the gating sink is.
func TestSecondaryIsMeasured(t *testing.T) {
	src := &loadSource{parts: 1, records: 5000, perPart: 100, size: bytesEach(100)}
	copied := &loadSink{fakeSink: &fakeSink{store: newStore()}, delay: 30 * time.Millisecond}
	underLoad(t, src, func(r *rig, cfg *Config) {
		cfg.MemoryBudget, cfg.Role = 8*mib, RoleIngest
		cfg.Sink = recoverable{r.sink, notAsked{}}
		cfg.Secondaries = []Secondary{{Name: "copy", Sink: copied, Caps: sdk.Capabilities{Durable: true}}}
	}, func(r *rig) {
		r.caughtUp(5 * time.Minute)
		r.pass(time.Minute)
		s := r.p.Status()
		m, gate := s.Secondaries[0].Measured, s.Observed.Measured
		if s.Secondaries[0].Live.Delivered != 5000 || m.BatchRecords.Sum != 5000 || m.BatchBytes.Sum != gate.BatchBytes.Sum {
			t.Errorf("%d delivered, in batches of %v bytes and %v records", s.Secondaries[0].Live.Delivered, m.BatchBytes, m.BatchRecords)
		}
		// One batch after the other takes 30 ms: the bounds at 25 and 50 ms.
		if n := total(&m.Latency); n != 50 || total(&m.BatchBytes) != n || total(&m.BatchRecords) != n || m.Latency.Counts[5] == 0 || m.Latency.Sum < 1.4 {
			t.Errorf("%d answers: %v", n, m.Latency)
		}
		if gate.Latency.Sum > .1 {
			t.Errorf("the gate's latency is the secondary's: %v", gate.Latency)
		}
	})
}

// A sink that opens sessions, and in which no write works, is failing since the
// first one, whether it refuses writes or ends its sessions. One that has
// nothing left to write is not.
func TestObserveWritesThatFail(t *testing.T) {
	for name, fail := range map[string]func(w *fakeWriter, b *sdk.Batch){
		"refused": func(w *fakeWriter, b *sdk.Batch) {
			w.ses.Report(sdk.AllOutcome(w.ses.ID, b, sdk.Retryable, "the disk is full"))
		},
		"the session ends": func(w *fakeWriter, _ *sdk.Batch) { w.ses.Fail(errors.New("the disk is full")) },
	} {
		t.Run(name, func(t *testing.T) {
			var works atomic.Bool
			var log bytes.Buffer // written under the handler's lock, read when all is over
			following(t, func(c *Config, _ *fakeTopic, s *fakeSink) {
				c.Logger = slog.New(slog.NewTextHandler(&log, nil))
				s.script = func(w *fakeWriter, b *sdk.Batch) bool {
					if !works.Load() {
						fail(w, b)
					}
					return !works.Load()
				}
			}, func(p *Pipeline, _ *fakeTopic, _ *fakeSink) {
				time.Sleep(time.Minute)
				s := p.Status()
				if !s.SinkOpen && !near(time.Since(s.Observed.SinkSince), time.Minute) {
					t.Errorf("after a minute: no session since %s", s.Observed.SinkSince)
				}
				f := s.Flow
				if !near(time.Since(f.WriteFailing), time.Minute) || f.WriteError == nil || !strings.Contains(f.WriteError.Error(), "the disk is full") || f.WriteFailures < 5 {
					t.Errorf("after a minute: %d failures, since %s: %v", f.WriteFailures, f.WriteFailing, f.WriteError)
				}
				works.Store(true)
				time.Sleep(time.Minute)
				if f := p.Status().Flow; !f.WriteFailing.IsZero() || f.WriteError != nil || f.WriteFailures != 0 {
					t.Errorf("once writes work: %+v", f)
				}
			})
			if said := log.String(); !strings.Contains(said, "the disk is full") || strings.Count(said, "takes writes again") != 1 || strings.Count(said, "the sink refuses what it was sent") > 1 {
				t.Errorf("the log:\n%s", said)
			}
		})
	}
}

// Streams that go elsewhere take with them what the sink refused.
func TestRefusedAndRevoked(t *testing.T) {
	var src *fakeSource
	following(t, func(c *Config, _ *fakeTopic, s *fakeSink) {
		src = c.Source.(*fakeSource)
		s.script = func(w *fakeWriter, b *sdk.Batch) bool {
			w.ses.Report(sdk.AllOutcome(w.ses.ID, b, sdk.Retryable, "the disk is full"))
			return true
		}
	}, func(p *Pipeline, _ *fakeTopic, _ *fakeSink) {
		time.Sleep(10 * time.Second)
		if f := p.Status().Flow; f.State != flow.Degraded || f.WriteFailures == 0 {
			t.Errorf("refused: %+v", f)
		}
		r := src.reader()
		r.mu.Lock()
		runs := slices.Collect(maps.Values(r.byStream))
		r.mu.Unlock()
		r.ev.Lost(runs)
		time.Sleep(2 * time.Minute)
		if f := p.Status().Flow; f.State != flow.Normal || f.WriteFailures != 0 || f.WriteError != nil {
			t.Errorf("with nothing left to write: %+v", f)
		}
	})
}

// A sink that answers when it is asked, and takes batches slowly, is asked about
// nothing that it has not got: it would wait for that, or close early.
func TestFlushNamesWhatTheSinkHasGot(t *testing.T) {
	var got, asked, ahead atomic.Uint64
	following(t, func(c *Config, topic *fakeTopic, s *fakeSink) {
		topic.ends = map[sdk.Stream]int64{part(0): 20_000} // of two, one would wait for the other in a lock
		c.MemoryBudget, c.MaxAckDelay = 1<<20, time.Hour
		c.FlowControl.WarmUp = flow.WarmUp{Fraction: 1}
		c.FlowControl.Pressure = flow.DefaultPressure
		c.FlowControl.Pressure.FillDegraded, c.FlowControl.Pressure.FillCritical = 2, 2 // a paused source has all flushed
		s.hold = true
		s.script = func(_ *fakeWriter, b *sdk.Batch) bool {
			got.Store(b.Seq)
			time.Sleep(20 * time.Millisecond)
			return false
		}
		s.onFlush = func(seq uint64) {
			asked.Add(1)
			if seq > got.Load()+1 { // one is on its way
				ahead.Add(1)
			}
		}
	}, func(p *Pipeline, topic *fakeTopic, _ *fakeSink) {
		time.Sleep(10 * time.Minute)
		if asked.Load() < 3 || ahead.Load() > 0 {
			t.Errorf("%d times asked, %d times about what the sink had not got", asked.Load(), ahead.Load())
		}
	})
}
