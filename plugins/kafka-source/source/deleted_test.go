package source

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"github.com/twg-io/twg/sdk"
)

func TestWhenANamedTopicIsGone(t *testing.T) {
	const fetched = 9
	unknown, denied := kerr.UnknownTopicOrPartition, kerr.TopicAuthorizationFailed
	for name, c := range map[string]struct {
		answers []error // half of deletedAfter apart
		durable int64
		want    bool
	}{
		"deleted":             {[]error{unknown, unknown, unknown}, fetched, true},
		"only just unknown":   {[]error{unknown, unknown}, fetched, false},
		"known in between":    {[]error{unknown, nil, unknown}, fetched, false},
		"forbidden":           {[]error{denied, denied, denied}, fetched, false},
		"not yet in the sink": {[]error{unknown, unknown, unknown}, fetched - 1, false},
	} {
		synctest.Test(t, func(t *testing.T) {
			r := &reader{set: &Settings{}, table: tableAt(t, fetched, c.durable)}
			var gone bool
			for _, err := range c.answers {
				<-time.After(deletedAfter / 2)
				r.noteUnknown(map[string]error{"t": err})
				gone = r.isGone("t", err)
			}
			if gone != c.want {
				t.Errorf("%s: gone is %t", name, gone)
			}
		})
	}
}

func tableAt(t *testing.T, fetched, durable int64) *table {
	tab, s := newTable(), modelStream(0, 1)
	tab.assign(only(0))
	tab.announce(partition{"t", 0}, s, [16]byte{1}, 1)
	if err := tab.start([]sdk.Start{{Stream: s, Run: 1}}, make([]history, 1)); err != nil {
		t.Fatal(err)
	}
	tab.progress(tab.runs[1], fetched, nil)
	tab.admit([]sdk.Mark{{Stream: s, Run: 1, Next: durable}}, []int{0}, make([]error, 1), func() {})
	return tab
}
