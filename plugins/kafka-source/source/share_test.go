package source

import (
	"crypto/rand"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/twg-io/twg/sdk"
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

func TestOnlyAFewBrokersSendLargeBatchesAtOnce(t *testing.T) {
	t.Parallel()
	const brokers = 3 * prefetchRequests
	b := newBroker(t, kfake.NumBrokers(brokers))
	b.create(brokers, "t", nil)
	value := make([]byte, 2*minFetch)
	_, _ = rand.Read(value)
	for p := range int32(brokers) {
		if err := b.MoveTopicPartition("t", p, p); err != nil {
			t.Fatal(err)
		}
		b.produce(&kgo.Record{Topic: "t", Partition: p, Value: value}, &kgo.Record{Topic: "t", Partition: p, Value: value})
	}
	set := b.settings("g", "t")
	set.FetchMaxBytes = minFetch
	var fetches atomic.Int64
	answer := make(chan struct{})
	b.ControlKey(int16(kmsg.Fetch), func(r kmsg.Request) (kmsg.Response, error, bool) {
		if req := r.(*kmsg.FetchRequest); req.Topics[0].Partitions[0].FetchOffset < 2 && req.MaxWaitMillis > 0 {
			t.Error("a request for a large batch took no turn, or may keep it")
		}
		fetches.Add(1)
		b.SleepControl(func() { <-answer })
		return nil, nil, false
	})
	h := newHost(t).open(set)
	h.until("every stream", func() bool { return len(h.runs) == brokers })
	b.poll("first requests", func() bool { return fetches.Load() >= prefetchRequests })
	if n := fetches.Load(); n != prefetchRequests {
		t.Errorf("%d brokers were asked at once", n)
	}
	close(answer)
	h.untilRows(2 * brokers)
}

func TestASilentBrokerLeavesATurnAtLargeBatches(t *testing.T) {
	t.Parallel()
	b := newBroker(t)
	b.create(1, "t", nil)
	value := make([]byte, prefetchRequests*minFetch)
	_, _ = rand.Read(value)
	b.produce(&kgo.Record{Topic: "t", Value: value})
	set := b.settings("g", "t")
	set.FetchMaxBytes = minFetch
	var asked atomic.Bool
	answer := make(chan struct{})
	defer close(answer)
	b.ControlKey(int16(kmsg.Fetch), func(r kmsg.Request) (kmsg.Response, error, bool) {
		if r.(*kmsg.FetchRequest).Topics[0].Partitions[0].FetchOffset == 1 {
			asked.Store(true)
			b.SleepControl(func() { <-answer })
		}
		return nil, nil, false
	})
	h := newHost(t).open(set)
	b.poll("request behind the batch", asked.Load)
	if !h.reader.(*reader).large.TryAcquire(set.prefetch() / 2) {
		t.Error("no other broker could be asked for a large batch")
	}
}

func TestAThrottleIsExplainedAndHoldsUpNoCommit(t *testing.T) {
	t.Parallel()
	b := newBroker(t)
	b.create(1, "t", nil)
	b.fill("t", 0, 0, 10)
	h, s := manual(t, b, b.settings("g", "t"))
	b.ControlKey(int16(kmsg.Fetch), func(r kmsg.Request) (kmsg.Response, error, bool) {
		resp := r.ResponseKind().(*kmsg.FetchResponse)
		resp.ThrottleMillis = int32(time.Hour.Milliseconds())
		return resp, nil, true
	})
	run := newRun()
	if err := h.startAt(s, run, 0); err != nil {
		t.Fatal(err)
	}
	h.until("the reason", func() bool { return strings.Contains(h.waits[waitQuota].Reason, "consumer_byte_rate") })
	if errs := h.reader.Commit(t.Context(), []sdk.Mark{{Stream: s, Run: run, Next: 5}}); errs != nil {
		t.Error(errs)
	}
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
