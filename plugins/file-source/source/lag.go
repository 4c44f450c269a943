package source

import (
	"time"

	"github.com/twg-io/twg/sdk"
)

// A run's first end must be exact, since a host that runs until it has caught up waits
// for it. Later ones only show the lag, and may be a file's size if a turn follows to
// correct that.

// lag tells an exact end.
func (r *reader) lag(tn *turn, end int64) { r.report(tn.name, tn.run, end) }

// lagInPlace is lag for a file that may go on growing.
func (r *reader) lagInPlace(tn *turn, end int64) {
	if !tn.plain {
		r.lag(tn, end)
		return
	}
	f := r.table.snapshot(tn.file)
	grown := f.dirty && f.seen.size > end
	if !grown || f.measuredRun != tn.run {
		r.lag(tn, end)
		r.table.measured(tn)
	}
	if grown {
		r.tellSize(tn.file, f.seen.size)
	}
}

// tellSize keeps the lag current while readers wait for credit or are far behind.
func (r *reader) tellSize(of *file, size int64) {
	if f := r.table.snapshot(of); f.state == started && f.measuredRun == f.run && !f.cut && !f.gapped && size > f.next {
		r.report(f.name, f.run, size)
	}
}

func (r *reader) report(name sdk.Stream, run uint64, end int64) {
	r.events.Lag([]sdk.Lag{{Stream: name, Run: run, End: end, AtMS: time.Now().UnixMilli()}})
}

// measured notes that the host has an exact end of the turn's run.
func (t *table) measured(tn *turn) {
	t.mu.Lock()
	defer t.mu.Unlock()
	tn.file.measuredRun = tn.run
}
