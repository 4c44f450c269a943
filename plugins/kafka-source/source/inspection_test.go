package source

import (
	"errors"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
)

func hangUp(*kmsg.FetchResponse) error { return errors.New("cut the connection") }

func TestALandmarkIsLookedAtForEachConnection(t *testing.T) {
	t.Parallel()
	b := threeEpochs(t)
	b.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.ListOffsets}, Err: kerr.UnknownServerError, Count: -1})
	looks := answerFetches(b, 20, 0, nil)
	answerFetches(b, 33, 1, hangUp)
	h, _ := resume(t, b, 25, past{allThree, landmarks{{20, 1020}}})
	for i, want := range []int32{1, 1, 1, 0, 2, 2} { // 0: either
		if h.untilRows(5 + i); want > 0 && looks.Load() != want {
			t.Errorf("looked %d times up to offset %d, want %d", looks.Load(), 30+i, want)
		}
		b.fill("t", 0, 30+i, 1)
	}
}

func TestOnlyAFetchsOwnDialMakesANewLink(t *testing.T) {
	t.Parallel()
	b := threeEpochs(t)
	h, _ := manual(t, b, b.settings("g", "t"))
	r, leader := h.reader.(*reader), b.LeaderFor("t", 0)
	for range 2 {
		_, err := r.sendFetch(t.Context(), leader, kmsg.NewPtrFetchRequest())
		if got := r.links.to(leader).serial.Load(); err != nil || got != 1 {
			t.Fatalf("link %d (%v), want 1", got, err)
		}
		r.links.to(leader).dialled.Store(true)
	}
}

func TestTheTimeIndexSparesAFetch(t *testing.T) {
	t.Parallel()
	b := threeEpochs(t)
	looks := answerFetches(b, 20, 0, nil)
	h, _ := resume(t, b, 25, past{allThree, landmarks{{20, 1020}}})
	if h.untilRows(5); looks.Load() > 0 {
		t.Errorf("looked %d times", looks.Load())
	}
}

func TestWhatConfirmsALandmark(t *testing.T) {
	for a, want := range map[answer]bool{
		{position: 20, timestampMS: 7, epoch: -1}: true,
		{position: 19, timestampMS: 7, epoch: 2}:  true,
		{position: 19, timestampMS: 7, epoch: 1}:  false,
		{position: 21, timestampMS: 7, epoch: 2}:  false,
		{position: 20, timestampMS: 8, epoch: 2}:  false,
	} {
		if (sought{landmark{20, 7}, 2}).isConfirmedBy(a) != want {
			t.Errorf("%+v: want %t", a, want)
		}
	}
}

func TestALookWaitsForTheQuota(t *testing.T) {
	t.Parallel()
	b := threeEpochs(t)
	for _, offset := range []int64{10, 20} {
		answerFetches(b, offset, 3*inspectionTries, func(r *kmsg.FetchResponse) error { r.Topics, r.ThrottleMillis = nil, 1; return nil })
	}
	h, _ := resume(t, b, 25, past{allThree, landmarks{{10, 1010}, {20, 7}}})
	if h.until("a gap", func() bool { return len(h.gaps) == 1 }); h.gaps[0].Available != 20 {
		t.Errorf("gap %+v, want a fork at 20", h.gaps[0])
	}
}

func TestALandmarkThatCannotBeFetched(t *testing.T) {
	s := together(t)
	defer s.wait()
	differs := past{allThree, landmarks{{20, 7}}}
	for name, fail := range map[string]func(*kmsg.FetchResponse) error{
		"no answer": hangUp,
		"corrupt": func(r *kmsg.FetchResponse) error {
			r.Topics[0].Partitions[0].ErrorCode = kerr.CorruptMessage.Code
			return nil
		},
	} {
		s.run(name+" at first", func(t *testing.T) {
			b := threeEpochs(t)
			answerFetches(b, 20, inspectionTries-1, fail)
			h, _ := resume(t, b, 25, differs)
			if h.until("a gap", func() bool { return len(h.gaps) == 1 }); h.count() > 0 {
				t.Errorf("%d rows of the other log", h.count())
			}
		})
		s.run(name+" for good", func(t *testing.T) {
			b := threeEpochs(t)
			looks := answerFetches(b, 20, -1, fail)
			h, said := resume(t, b, 25, differs)
			h.untilRows(5)
			b.fill("t", 0, 30, 1)
			if h.untilRows(6); looks.Load() != inspectionTries || !said.has("could go unnoticed") {
				t.Errorf("looked %d times; want %d, and a warning", looks.Load(), inspectionTries)
			}
		})
	}
}

func TestWhatIsNoFork(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		times   int32
		code    int16
		batches []byte
	}{
		"expired":                  {-1, kerr.OffsetOutOfRange.Code, nil},
		"compacted away":           {-1, 0, nil},
		"shifted by compaction":    {-1, 0, leftOf(2, 0, kmsg.Record{TimestampDelta64: 5})},
		"its neighbour is left":    {-1, 0, leftOf(2, 0, kmsg.Record{OffsetDelta: 1})},
		"a wrong offset, one time": {1, 0, leftOf(1, 0, kmsg.Record{})},
	} {
		t.Run(name, func(t *testing.T) {
			b := threeEpochs(t)
			b.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.ListOffsets}, Err: kerr.UnknownServerError, Count: -1})
			looks := answerFetches(b, 20, c.times, func(r *kmsg.FetchResponse) error {
				r.Topics[0].Partitions[0].ErrorCode, r.Topics[0].Partitions[0].RecordBatches = c.code, c.batches
				return nil
			})
			h, said := resume(t, b, 25, past{allThree, landmarks{{20, 1020}}})
			if h.untilRows(5); looks.Load() == 0 || said.has("could go unnoticed") {
				t.Errorf("looked %d times, or warned", looks.Load())
			}
		})
	}
}

func TestALandmarkInTieredStorageIsLeftThere(t *testing.T) {
	t.Parallel()
	b := threeEpochs(t)
	b.ControlKey(int16(kmsg.ListOffsets), func(r kmsg.Request) (kmsg.Response, error, bool) {
		b.KeepControl()
		resp := r.ResponseKind().(*kmsg.ListOffsetsResponse)
		resp.Topics = []kmsg.ListOffsetsResponseTopic{{Topic: "t", Partitions: []kmsg.ListOffsetsResponseTopicPartition{{Offset: 21}}}}
		return resp, nil, r.(*kmsg.ListOffsetsRequest).Topics[0].Partitions[0].Timestamp == atEarliestLocal
	})
	looks := answerFetches(b, 20, 0, nil)
	h, _ := resume(t, b, 25, past{allThree, landmarks{{20, 7}}})
	if h.untilRows(5); looks.Load() > 0 {
		t.Errorf("looked %d times", looks.Load())
	}
}
