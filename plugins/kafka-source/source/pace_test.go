package source

import (
	"crypto/rand"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

func TestPace(t *testing.T) {
	set := Settings{FetchMaxWait: 250 * time.Millisecond}
	for partitions, want := range map[int]time.Duration{1: 10, 400: 10, 2000: 50, 50_000: 250} {
		if got := set.pace(partitions); got != want*time.Millisecond {
			t.Errorf("%d partitions: %v, want %d ms", partitions, got, want)
		}
	}
}

func TestABacklogIsNotPaced(t *testing.T) {
	for more, want := range map[bool]time.Duration{true: 0, false: time.Second} {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			new(reader).rest(t.Context(), 0, outlook{more: more}, began.Add(time.Second))
			if got := time.Since(began); got != want {
				t.Errorf("more is %t: rested for %v, want %v", more, got, want)
			}
		})
	}
}

// The broker's own timer is taken away, so that only the pace is left.
func TestABrokerWithoutABacklogIsAskedAtThePace(t *testing.T) {
	t.Parallel()
	const requests = 20
	b := newBroker(t)
	b.create(1, "t", nil)
	asked := make(chan time.Time, requests)
	h, s := manual(t, b, b.settings("g", "t"))
	b.ControlKey(int16(kmsg.Fetch), func(r kmsg.Request) (kmsg.Response, error, bool) {
		r.(*kmsg.FetchRequest).MaxWaitMillis = 0
		select {
		case asked <- time.Now():
		default:
		}
		return nil, nil, false
	})
	began := time.Now()
	if err := h.startAt(s, newRun(), 0); err != nil {
		t.Fatal(err)
	}
	for n := range time.Duration(requests) {
		if after := (<-asked).Sub(began); after < n*minPace {
			t.Fatalf("request %d came after %v", n, after)
		}
	}
}

func TestAResponseTellsWhetherThereIsMore(t *testing.T) {
	t.Parallel()
	newBroker(t).tellsWhetherThereIsMore()
}

// tellsWhetherThereIsMore fetches two partitions, one batch at a time. After the second
// response, only the partition that had no room has more.
func (b *broker) tellsWhetherThereIsMore() {
	topic, value := rand.Text(), make([]byte, 2*minFetch)
	_, _ = rand.Read(value)
	b.create(2, topic, nil)
	for _, p := range []int32{0, 0, 1} {
		b.produce(&kgo.Record{Topic: topic, Partition: p, Value: value})
	}
	r, runs := b.fetcher(topic)
	r.set.FetchMaxBytes, r.events, r.chunks = minFetch, &rowLog{}, make(chan chunk, 4)
	var got []bool
	for range 4 {
		got = append(got, r.fetchOnce(b.t.Context(), r.cluster.brokerIDs()[0], runs, 0, r.set.FetchMaxWait).more)
	}
	if want := []bool{true, true, false, false}; !slices.Equal(got, want) {
		b.t.Errorf("more after each response: %v, want %v", got, want)
	}
}

// fetcher is a reader without goroutines, and a run for each partition.
func (b *broker) fetcher(topic string) (r *reader, runs []*run) {
	set := b.settings("g", topic)
	r = &reader{set: &set, log: testLog(b.t, "source"), client: b.client, table: newTable(), cluster: &cluster{client: b.client, names: set.Topics}}
	if _, err := r.cluster.refresh(b.t.Context()); err != nil {
		b.t.Fatal(err)
	}
	for n := range int32(len(r.cluster.current()[topic].leaders)) {
		stream, id, _, _ := r.cluster.identify(partition{topic, n})
		runs = append(runs, &run{stream: stream, topicID: id})
	}
	return r, runs
}
