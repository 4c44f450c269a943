package pipeline

import (
	"errors"
	"testing"
	"time"

	"github.com/twg-io/twg/host/flow"
	"github.com/twg-io/twg/sdk"
)

// silence is a sink that takes everything and answers nothing.
func silence(*fakeWriter, *sdk.Batch) bool { return true }

// refusal is one whose target takes nothing for now: its disk is full.
func refusal(w *fakeWriter, b *sdk.Batch) bool {
	w.ses.Report(sdk.AllOutcome(w.ses.ID, b, sdk.Retryable, "no space left on device"))
	return true
}

// now has the sink answer by script from now on, in a new session.
func (r *rig) now(script func(*fakeWriter, *sdk.Batch) bool, down bool) {
	r.sink.mu.Lock()
	defer r.sink.mu.Unlock()
	r.sink.script = script
	r.sink.down.Store(down)
	r.sink.writer.ses.Fail(errors.New("connection reset"))
}

// Another process would find the same sink, so one that is away or refuses
// what it is sent is never called stuck, however little waits for it and however
// high memory is. Once it takes writes again and answers nothing, that is a
// standstill like any other.
func TestFailingSinkIsNotStuck(t *testing.T) {
	for name, c := range map[string]struct {
		records int64
		down    bool
	}{
		"away, and few records come": {1000, true},
		"refuses a full budget":      {100_000, false},
		"refuses a few records":      {1000, false},
	} {
		t.Run(name, func(t *testing.T) {
			src := &loadSource{parts: 1, records: c.records, perPart: 100, size: bytesEach(100)}
			underLoad(t, src, func(r *rig, cfg *Config) {
				cfg.MemoryBudget, r.unfinished = 4*mib, true
				cfg.FlowControl.Memory = memoryAt(.85)
				r.sink.script = silence
			}, func(r *rig) {
				r.pass(6 * time.Minute)
				if s := r.flow(); s.Stuck != flow.Suspected {
					t.Errorf("%+v: the test tests nothing", s)
				}
				r.now(refusal, c.down)
				for range 60 {
					r.pass(time.Minute)
					if s := r.flow(); s.Stuck != flow.Suspected || s.WriteFailures == 0 || s.Waiting > .05 {
						t.Errorf("%+v", s)
						return
					}
				}
				r.now(silence, false)
				r.pass(6 * time.Minute)
				if s := r.flow(); s.Stuck != flow.Unhealthy {
					t.Errorf("nothing fails and nothing moves: %+v", s)
				}
			})
		})
	}
}
