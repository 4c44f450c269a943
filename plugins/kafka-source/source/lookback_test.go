package source

import (
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

func fromLatest(b *broker) Settings {
	set := b.settings("g", "t")
	set.Start = "latest"
	return set
}

// The epoch is the record's, not the present leader's, and the host has it before it could stop.
func TestIdleStartMakesACursor(t *testing.T) {
	t.Parallel()
	b := newBroker(t, kfake.NumBrokers(2))
	b.create(1, "t", nil)
	b.fill("t", 0, 0, 9)
	b.moveLeader("t")
	b.fill("t", 0, 9, 1)
	written := b.epoch("t")
	b.moveLeader("t")
	h := newHost(t).open(fromLatest(b))
	h.until("lag", func() bool { return len(h.ends) == 1 })
	h.wantCursors(fmt.Sprintf(`[10 {"twg":1,"epochs":[[%d,9]]}]`, written))

	h.forgetCursors()
	b.fill("t", 0, 10, 1)
	if first := h.untilRows(1)[0]; first.position != 10 {
		t.Errorf("the first row is at %d", first.position)
	}
	h.wantCursors(fmt.Sprintf(`[11 {"twg":1,"epochs":[[%d,9],[%d,10]]}]`, written, b.epoch("t")))

	b.moveLeader("t")
	b.fill("t", 0, 11, 1)
	h.until("third cursor", func() bool { return len(h.cursors) == 2 })
}

func TestLookBackWaitsForRoom(t *testing.T) {
	t.Parallel()
	const partitions = 4 * lookBackTries
	b := newBroker(t)
	b.create(partitions, "t", nil)
	value := make([]byte, 600<<10)
	rand.Read(value)
	for p := range int32(partitions) {
		b.produce(&kgo.Record{Topic: "t", Partition: p, Value: value})
	}
	set := fromLatest(b)
	set.FetchMaxBytes = 1 << 20
	h := newHost(t).open(set)
	h.until("cursor for each", func() bool { return len(h.cursors) == partitions })
}

func TestFailedLookBackHoldsUpNothing(t *testing.T) {
	s := together(t)
	defer s.wait()
	for name, c := range map[string]struct {
		code    int16
		batches []byte
		hangUp  error
	}{
		"compacted": {},
		"expired":   {code: kerr.OffsetOutOfRange.Code},
		"corrupt":   {code: kerr.CorruptMessage.Code},
		"format 0":  {batches: make([]byte, 100)},
		"no answer": {hangUp: errors.New("cut the connection")},
	} {
		s.run(name, func(t *testing.T) {
			b := newBroker(t)
			b.create(1, "t", nil)
			b.fill("t", 0, 0, 10)
			var tries, since atomic.Int32
			b.ControlKey(int16(kmsg.Fetch), func(r kmsg.Request) (kmsg.Response, error, bool) {
				b.KeepControl()
				req := r.(*kmsg.FetchRequest)
				if since.Add(1); req.Topics[0].Partitions[0].FetchOffset >= 10 {
					return nil, nil, false
				}
				since.Store(0)
				tries.Add(1)
				resp := emptyFetch(req, 10).(*kmsg.FetchResponse)
				resp.Topics[0].Partitions[0].ErrorCode, resp.Topics[0].Partitions[0].RecordBatches = c.code, c.batches
				return resp, c.hangUp, true
			})
			h := newHost(t).open(fromLatest(b))
			b.poll("end of the tries", func() bool { return tries.Load() >= lookBackTries && since.Load() > 2 })
			h.until("lag", func() bool { return len(h.ends) == 1 })
			h.wantCursors("[]")
			b.fill("t", 0, 10, 5)
			h.untilRows(5)
			h.untilCalm()
		})
	}
}

// Kafka refuses a whole request for one batch that exceeds the quota's window.
func TestLookBackOverQuotaHoldsUpNoNeighbour(t *testing.T) {
	t.Parallel()
	b := newBroker(t)
	b.create(2, "t", nil)
	b.fill("t", 0, 0, 10)
	var refused atomic.Int32
	b.ControlKey(int16(kmsg.Fetch), func(r kmsg.Request) (kmsg.Response, error, bool) {
		b.KeepControl()
		if !slices.ContainsFunc(r.(*kmsg.FetchRequest).Topics[0].Partitions, func(p kmsg.FetchRequestTopicPartition) bool { return p.FetchOffset == 9 }) {
			return nil, nil, false
		}
		refused.Add(1)
		resp := r.ResponseKind().(*kmsg.FetchResponse)
		resp.ThrottleMillis = 10
		return resp, nil, true
	})
	h := newHost(t).open(fromLatest(b))
	h.until("the neighbour's lag", func() bool { return len(h.ends) > 0 })
	b.poll("more refusals than tries", func() bool { return refused.Load() > lookBackTries })
	b.fill("t", 1, 0, 5)
	h.untilRows(5)
}

func TestLookBackGivesUpOnAQuota(t *testing.T) {
	began := time.Now()
	for name, c := range map[string]struct {
		after     time.Duration
		lastFound time.Time
		tries     int
	}{
		"for a while":              {quotaPatience, time.Time{}, lookBackTries},
		"for too long":             {2 * quotaPatience, began, 0},
		"while others get through": {time.Hour, began.Add(time.Hour - time.Second), lookBackTries},
	} {
		x := &run{next: 10}
		x.beginWith(past{})
		for _, now := range []time.Time{began, began.Add(c.after)} {
			x.back.due = true
			x.fetchOffset()
			x.back.throttled(now, c.lastFound)
		}
		if x.back.tries != c.tries {
			t.Errorf("%s: %d tries are left, want %d", name, x.back.tries, c.tries)
		}
	}
}
