package source

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
)

func TestShare(t *testing.T) {
	set := Settings{FetchMaxBytes: 4 << 20}
	for name, c := range map[string]struct{ credit, brokers, queued, want int64 }{
		"seven brokers ask in full":          {1 << 40, 7, 6, 4 << 20},
		"more divide the prefetch":           {1 << 40, 31, 0, 1 << 20},
		"quiet ones take none of the credit": {2 << 20, 6, 0, 2 << 20},
		"busy ones divide it":                {2 << 20, 6, 3, 512 << 10},
		"any credit is worth a request":      {1, 1000, 999, minFetch},
	} {
		if got := set.share(c.credit, c.brokers, c.queued); got != c.want {
			t.Errorf("%s: %d bytes, want %d", name, got, c.want)
		}
	}
}

func TestQuietBrokersHoldUpNoOther(t *testing.T) {
	t.Parallel()
	const brokers = 6
	b := newBroker(t, kfake.NumBrokers(brokers))
	b.create(brokers, "t", nil)
	for p := range int32(brokers) {
		if err := b.MoveTopicPartition("t", p, p); err != nil {
			t.Fatal(err)
		}
	}
	b.readsEachInTurn(brokers)
}

// readsEachInTurn gives each partition of topic t the only new record, while the other
// brokers hold their requests for longer than the test waits.
func (b *broker) readsEachInTurn(parts int32) {
	set := b.settings("g", "t")
	set.FetchMaxWait, set.SessionTimeout = 5*time.Minute, 10*time.Second
	h := newHost(b.t)
	h.credit = int64(set.FetchMaxBytes) // as during a host's warm-up
	h.open(set)
	for p := range parts {
		b.fill("t", p, 0, 1)
		h.untilAt("t", p, 1)
	}
}
