package source

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/twg-io/twg/sdk"
)

// openTransaction fills topic t with three records, and returns the producer that has not committed the second.
func openTransaction(t *testing.T, b *broker) *kgo.Client {
	b.create(1, "t", nil)
	b.produce(&kgo.Record{Topic: "t", Value: []byte("before")})
	p, err := kgo.NewClient(kgo.SeedBrokers(b.ListenAddrs()...), kgo.TransactionalID("open"), kgo.TransactionTimeout(10*time.Minute), kgo.DefaultProduceTopic("t"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(p.Close)
	if err := p.BeginTransaction(); err != nil {
		t.Fatal(err)
	}
	if err := p.ProduceSync(t.Context(), kgo.StringRecord("within")).FirstErr(); err != nil {
		t.Fatal(err)
	}
	b.produce(&kgo.Record{Topic: "t", Value: []byte("behind")})
	return p
}

// What is not committed yet is neither delivered nor counted as the end.
func TestOpenTransaction(t *testing.T) {
	t.Parallel()
	b := newBroker(t)
	p := openTransaction(t, b)
	h := newHost(t).open(b.settings("g", "t"))
	h.untilRows(1)
	var end int64
	h.until("lag", func() (told bool) {
		end, told = h.ends[h.assigned[0].Stream]
		return told
	})
	if end != 1 || len(h.got()) != 1 {
		t.Errorf("%d rows and an end of %d while the transaction is open, want 1 and 1", len(h.got()), end)
	}
	h.untilWaiting("open transaction at offset 1 of t/0", "2 offsets")
	if err := p.EndTransaction(t.Context(), kgo.TryCommit); err != nil {
		t.Fatal(err)
	}
	h.untilRows(3)
	b.untilCommitted("g", "t", 0, 4)
	h.untilCalm()
}

func TestShortRunNamesAnOpenTransaction(t *testing.T) {
	t.Parallel()
	b := newBroker(t)
	openTransaction(t, b)
	for start, rows := range map[string]int{"earliest": 1, "latest": 0} {
		h, said := newHost(t), new(linesOf)
		h.extraLog = said
		set := b.settings(start, "t")
		set.Start, set.FetchMaxWait = start, time.Minute // no answer follows the one that ends the run
		h.open(set).untilRows(rows)
		h.until("lag", func() bool { return len(h.ends) == 1 })
		if h.close(); !said.has("open transaction at offset 1 of t/0") {
			t.Errorf("a run from %s does not name the transaction", start)
		}
	}
}

// The answers are Kafka's after records below 15 were deleted, with a transaction open since 10.
func TestStartAfterADeletionInsideATransaction(t *testing.T) {
	t.Parallel()
	b := filled(t)
	h, s := manual(t, b, b.settings("g", "t"))
	b.ControlKey(int16(kmsg.ListOffsets), func(r kmsg.Request) (kmsg.Response, error, bool) {
		b.KeepControl()
		req := r.(*kmsg.ListOffsetsRequest)
		return localOffset(req, map[int64]int64{atEarliest: 15, atLatest: 10, 1: -1}[req.Topics[0].Partitions[0].Timestamp], 0), nil, true
	})
	for _, at := range []sdk.StartAt{sdk.StartEarliest, sdk.StartLatest, sdk.StartTimestamp} {
		got, err := h.reader.Resolve(t.Context(), []sdk.Query{{Stream: s, At: at, TimestampMS: 1}})
		if err != nil || got[0].Position != 15 {
			t.Errorf("%s is resolved as %v, %v, want position 15", at, got, err)
		}
	}
}
