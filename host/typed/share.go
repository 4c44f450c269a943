package typed

import (
	"sync"
	"time"
)

const (
	// minSample is how many records it takes to judge a share.
	minSample = 1000
	// The share is that of the latest records, one to two windows of them, so that
	// a good month does not hide a bad deployment.
	shareWindow = 10_000
	alarmEvery  = 10 * time.Minute
)

// ratio is how many of some records were refused.
type ratio struct{ refused, all int64 }

func (r ratio) plus(o ratio) ratio  { return ratio{r.refused + o.refused, r.all + o.all} }
func (r ratio) minus(o ratio) ratio { return ratio{r.refused - o.refused, r.all - o.all} }

// above needs no sample for a limit of 0, which no later record could make good.
func (r ratio) above(percent float64) bool {
	return (r.all >= minSample || percent == 0) && 100*float64(r.refused) > percent*float64(r.all)
}

func loadOf(runs []run) (r ratio) {
	for _, x := range runs {
		if r.all += x.records; x.Outcome == Refused {
			r.refused += x.records
		}
	}
	return r
}

func (p *part) load() (r ratio) {
	for _, x := range p.pieces {
		r = r.plus(loadOf(x.runs))
	}
	return r
}

// share watches how many of the live records are refused.
type share struct {
	limit float64

	mu           sync.Mutex
	older, newer ratio
	alarmed      time.Time
}

// add takes durable records, and reports whether an alarm is due.
func (s *share) add(r ratio) (recent ratio, alarm bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.newer.all >= shareWindow {
		s.older, s.newer = s.newer, ratio{}
	}
	s.newer = s.newer.plus(r)
	recent = s.older.plus(s.newer)
	if alarm = recent.above(s.limit) && time.Since(s.alarmed) >= alarmEvery; alarm {
		s.alarmed = time.Now()
	}
	return recent, alarm
}

func (s *share) recent() ratio {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.older.plus(s.newer)
}
