package source

import (
	"crypto/rand"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/twg-io/twg/sdk"
)

// TestBacklogsShrinkEvenly: a response has room for fewer full shares than there
// are partitions, and what is left over must not always go to the same one.
func TestBacklogsShrinkEvenly(t *testing.T) {
	t.Parallel()
	for name, c := range backlogs {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c.check(t, newBroker(t))
		})
	}
}

var backlogs = map[string]backlog{
	"a quarter is left for the last": {1, 4, 3.25},
	"half is left for the second":    {1, 2, 1.5},
	"many get nothing":               {1, 8, 3.25},
	"two topics":                     {2, 3, 1.5},
}

// backlog is topics whose partitions all hold the same, and how many shares fit
// into a response.
type backlog struct {
	topics int
	parts  int32
	shares float64
}

const (
	backlogRows  = 96
	backlogValue = 16 << 10
	// backlogShare is four records, each in a batch of its own.
	backlogShare = 4 * (backlogValue + 256)
)

func (c backlog) check(t *testing.T, b *broker) {
	set := b.settings(t.Name(), c.fill(b)...)
	set.PartitionMaxBytes, set.FetchMaxBytes = backlogShare, sdk.ByteSize(c.shares*backlogShare)
	h := newHost(t)
	h.credit = 0
	h.open(set)
	streams := c.topics * int(c.parts)
	h.until("every stream", func() bool { return len(h.runs) == streams })
	h.grant(64 << 20)
	for s, n := range untilOneIsRead(h.untilRows(streams * backlogRows)) {
		if n < backlogRows*3/4 {
			t.Errorf("%s had %d of %d records when another had all", s, n, backlogRows)
		}
	}
}

func (c backlog) fill(b *broker) (topics []string) {
	value := make([]byte, backlogValue)
	_, _ = rand.Read(value) // so that it does not compress
	for range c.topics {
		topic := rand.Text()
		topics = append(topics, topic)
		b.create(c.parts, topic, nil)
		for i := range c.parts * backlogRows {
			b.produce(&kgo.Record{Topic: topic, Partition: i % c.parts, Value: value})
		}
	}
	return topics
}

// untilOneIsRead counts each stream's rows up to the first that ends a backlog.
func untilOneIsRead(rows []row) map[sdk.Stream]int {
	counts := map[sdk.Stream]int{}
	for _, r := range rows {
		counts[r.stream] = 0
	}
	for _, r := range rows {
		if counts[r.stream]++; counts[r.stream] == backlogRows {
			break
		}
	}
	return counts
}
