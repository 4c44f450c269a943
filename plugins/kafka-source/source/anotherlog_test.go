package source

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestLeaderThatDoesNotKnowTheLastEpoch(t *testing.T) {
	const next, read, retryTimeout = 100, 4, 5 * time.Minute
	for name, c := range map[string]struct {
		id      byte
		leader  int32
		from    int64
		refused time.Duration
		want    string
	}{
		"deposed just now":    {0, 2, 0, staleLeaderFor - 1, "waits"},
		"a new topic":         {0, 2, 0, staleLeaderFor, "gap"},
		"all of it is unread": {0, 2, next, staleLeaderFor, "forgets"},
		"with an id, deposed": {1, 2, 0, retryTimeout - 1, "waits"},
		"a restored snapshot": {1, 2, 0, retryTimeout, "gap"},
		"not an earlier one":  {0, read, 0, time.Hour, "waits"},
		"epochs are unknown":  {0, -1, 0, time.Hour, "waits"},
	} {
		synctest.Test(t, func(t *testing.T) {
			r := &reader{set: &Settings{RetryTimeout: retryTimeout}, log: testLog(t, "source"), table: tableAt(t, next, next), cluster: &cluster{}}
			x := r.table.runs[1]
			x.topicID, x.askedEpoch, x.epochs = [16]byte{c.id}, c.leader, history{{read, 0}}
			r.withinBounds(x, c.from)
			<-time.After(c.refused)
			got := "waits"
			if p, _ := r.withinBounds(x, c.from); p.gap != nil && p.gap.Available == 0 {
				got = "gap"
			} else if p.past != nil && p.past.epochs == nil && p.next == next && x.epochs == nil {
				got = "forgets"
			}
			if got != c.want {
				t.Errorf("%s: it %s, want: %s", name, got, c.want)
			}
		})
	}
}
