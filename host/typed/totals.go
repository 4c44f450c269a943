package typed

import (
	"cmp"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/twg-io/twg/sdk"
)

// logEvery is how often refusals are worth a line in the log.
const logEvery = time.Minute

// totals count the outcomes that are durable.
type totals struct {
	log         *slog.Logger
	whereToLook string // for refused records

	mu      sync.Mutex
	counts  map[Tally]int64
	refused int64
	logged  time.Time
}

func (t *totals) add(runs []run) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, r := range runs {
		if r.records > 0 {
			t.counts[r.Tally] += r.records
		}
	}
	t.refused += loadOf(runs).refused
}

// mention logs a refusal among runs, unless another was logged lately.
func (t *totals) mention(s sdk.Stream, runs []run) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if i := slices.IndexFunc(runs, func(r run) bool { return r.Outcome == Refused }); i >= 0 && time.Since(t.logged) >= logEvery {
		t.logged = time.Now()
		t.log.Info("some records were refused; "+t.whereToLook+" says why", "so_far", t.refused,
			"contract", runs[i].Contract, "reason", string(runs[i].Reason), "rule", runs[i].Rule, "stream", s.String(), "position", runs[i].last)
	}
}

// Count is how many records have a tally.
type Count struct {
	Tally
	Records int64
}

// Counts are the outcomes that this process has made durable, sorted by tally.
func (t *Tables) Counts() (out []Count) {
	t.totals.mu.Lock()
	defer t.totals.mu.Unlock()
	for tally, n := range t.totals.counts {
		out = append(out, Count{tally, n})
	}
	slices.SortFunc(out, func(a, b Count) int {
		return cmp.Or(cmp.Compare(a.Contract, b.Contract), cmp.Compare(a.Outcome, b.Outcome), cmp.Compare(a.Reason, b.Reason), cmp.Compare(a.Rule, b.Rule))
	})
	return out
}
