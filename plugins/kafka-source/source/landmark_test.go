package source

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// leftOf is a batch at offset 20 of epoch 2 that had so many records, and now has one.
func leftOf(records int32, attributes int16, rec kmsg.Record) []byte {
	rec.Length = 6
	return sealed(kmsg.RecordBatch{Magic: 2, FirstOffset: 20, PartitionLeaderEpoch: 2, Attributes: attributes, LastOffsetDelta: records - 1, NumRecords: 1, Records: rec.AppendTo(nil)})
}

func answering(batches []byte) func(*kmsg.FetchResponse) error {
	return func(r *kmsg.FetchResponse) error { r.Topics[0].Partitions[0].RecordBatches = batches; return nil }
}

func TestAForkShowsInACompactedBatch(t *testing.T) {
	t.Parallel()
	for name, batch := range map[string][]byte{
		"rebuilt":                leftOf(2, 0, kmsg.Record{}),
		"with the broker's time": leftOf(2, 8, kmsg.Record{TimestampDelta64: 5}),
		"with a delete horizon":  leftOf(2, 64, kmsg.Record{TimestampDelta64: 5}),
	} {
		t.Run(name, func(t *testing.T) {
			b := threeEpochs(t)
			answerFetches(b, 20, -1, answering(batch))
			h, _ := resume(t, b, 25, past{allThree, landmarks{{20, 7}}})
			if h.until("a gap or rows", func() bool { return len(h.gaps)+len(h.rows) > 0 }); h.count() > 0 {
				t.Errorf("%d rows of the other log", h.count())
			}
		})
	}
}

func TestAMarkerIsALandmark(t *testing.T) {
	t.Parallel()
	const marker = 3
	b := newBroker(t)
	if err := openTransaction(t, b).EndTransaction(t.Context(), kgo.TryAbort); err != nil {
		t.Fatal(err)
	}
	for _, from := range []int64{marker, marker + 1} {
		h, _ := resume(t, b, from, past{})
		h.until("a cursor", func() bool { return len(h.cursors) > 0 })
		if p, err := parsePast(h.lastCursor()); err != nil || len(p.landmarks) != 1 || p.landmarks[0].position != marker {
			t.Errorf("from %d: cursor %s (%v)", from, h.lastCursor(), err)
		}
		h.close()
	}
}

func TestALastBatchWithoutALandmarkLeavesTheCursor(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		batch  []byte
		epochs history
	}{
		"with shifted times": {leftOf(10, 0, kmsg.Record{TimestampDelta64: 5}), allThree},
		"of another epoch":   {leftOf(10, 0, kmsg.Record{}), history{{0, 0}, {3, 20}}},
	} {
		t.Run(name, func(t *testing.T) {
			b := threeEpochs(t)
			looks := answerFetches(b, 29, -1, answering(c.batch))
			h, _ := resume(t, b, 30, past{epochs: c.epochs})
			h.until("lag", func() bool { return len(h.ends) == 1 })
			if h.wantCursors("[]"); looks.Load() != 1 {
				t.Errorf("looked %d times", looks.Load())
			}
		})
	}
}

func TestALandmarkAloneDoesNotWaitForTheQuota(t *testing.T) {
	t.Parallel()
	b := threeEpochs(t)
	looks := answerFetches(b, 29, -1, func(r *kmsg.FetchResponse) error { r.Topics, r.ThrottleMillis = nil, 1; return nil })
	h, said := resume(t, b, 30, past{epochs: allThree})
	if h.until("lag", func() bool { return len(h.ends) == 1 }); looks.Load() != 1 || !said.has("could go unnoticed") {
		t.Errorf("looked %d times; want once, and a warning", looks.Load())
	}
}
