package source

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/twg-io/twg/sdk"
)

func TestStartAtATime(t *testing.T) {
	t.Parallel()
	startsAtATime(t, newBroker(t))
}

func startsAtATime(t *testing.T, b *broker) {
	b.create(1, "days", map[string]*string{"retention.ms": kadm.StringPtr("-1")})
	for day := 1; day <= 4; day++ {
		b.produce(&kgo.Record{Topic: "days", Timestamp: time.Date(2024, 3, day, 0, 0, 0, 0, time.UTC)})
	}
	for start, want := range map[string]int{"1970-01-01": 4, "2024-03-02": 3, "2024-03-03T02:00:00+02:00": 2, "2024-03-03T00:00:00.001Z": 1, "2025-01-01": 0} {
		set := b.settings("from "+start, "days")
		set.Start = start
		h := newHost(t).open(set)
		h.untilAt("days", 0, 4)
		if h.close(); h.count() != want {
			t.Errorf("%d rows from %s on, want %d", h.count(), start, want)
		}
	}
}

func TestRecordThatArrivesWhileATimeIsResolved(t *testing.T) {
	t.Parallel()
	b := filled(t)
	h, s := manual(t, b, b.settings("g", "t"))
	end := int64(10)
	b.ControlKey(int16(kmsg.ListOffsets), func(r kmsg.Request) (kmsg.Response, error, bool) {
		b.KeepControl()
		req := r.(*kmsg.ListOffsetsRequest)
		if at := req.Topics[0].Partitions[0].Timestamp; at < 0 {
			return localOffset(req, end, 0), nil, at == atLatest
		}
		end++
		return localOffset(req, -1, 0), nil, true
	})
	got, err := h.reader.Resolve(t.Context(), []sdk.Query{{Stream: s, At: sdk.StartTimestamp, TimestampMS: 1}})
	if err != nil || got[0].Position != 10 {
		t.Errorf("resolved %v, %v, want position 10", got, err)
	}
}

func TestOffsetsOfAnotherCluster(t *testing.T) {
	s := together(t)
	defer s.wait()
	old, other := incarnation([16]byte{1}), incarnation([16]byte{2})
	for name, c := range map[string]struct {
		meta    metadata
		adopt   []string
		adopted bool
	}{
		"not asked":         {metadata{Incarnation: old}, nil, false},
		"asked for another": {metadata{Incarnation: old}, []string{other}, false},
		"asked":             {metadata{Incarnation: old}, []string{other, old}, true},
		"after a cut":       {metadata{Incarnation: old + "~2"}, []string{old}, true},
		"kept without id":   {metadata{Topic: old}, []string{old}, true},
		"had no ids":        {metadata{}, []string{"any"}, true},
	} {
		s.run(name, func(t *testing.T) {
			b := filled(t)
			b.commitAs("g", "t", 7, c.meta.String())
			set := b.settings("g", "t")
			set.AdoptOffsets = c.adopt
			h, said := newHost(t), new(linesOf)
			h.extraLog = said
			h.open(set).untilRows(1)
			if a := h.assigned[0]; a.Committed != 7 || (!a.Marked && a.CommittedIncarnation == "") != c.adopted {
				t.Errorf("assignment %+v, want adopted: %t", a, c.adopted)
			}
			if warned := said.has("adopt_offsets") && said.has(old); warned == c.adopted {
				t.Errorf("warned: %t", warned)
			}
			h.close()
			if h, _ = manual(t, b, set); !h.assigned[0].Marked {
				t.Error("twg's own commit is taken for a copied one")
			}
		})
	}
}

func TestAMoveWithoutOffsetsSkipsNothing(t *testing.T) {
	s := together(t)
	defer s.wait()
	for start, want := range map[string]sdk.StartAt{"latest": sdk.StartEarliest, "1970-01-01": sdk.StartTimestamp} {
		s.run(start, func(t *testing.T) {
			set := filled(t).settings("g", "t")
			set.Start, set.AdoptOffsets = start, []string{"any"}
			h, said := newHost(t), new(linesOf)
			h.extraLog = said
			h.open(set).untilRows(1)
			if warned := said.has("sync.group.offsets.enabled"); h.assigned[0].Initial != want || !warned {
				t.Errorf("assignment %+v, warned: %t", h.assigned[0], warned)
			}
		})
	}
}

func TestAMoveWarnsOfAMatchingTopicWithoutOffsets(t *testing.T) {
	b := filled(t)
	b.create(1, "u", nil)
	b.fill("u", 0, 0, 10)
	b.commitAs("g", "t", 7, metadata{Incarnation: incarnation([16]byte{1})}.String())
	set := b.settings("g")
	set.TopicPattern, set.AdoptOffsets = "[tu]", []string{"any"}
	h, said := newHost(t), new(linesOf)
	h.extraLog = said
	if h.open(set).untilRows(13); !said.has("sync.group.offsets.enabled") {
		t.Error("no warning")
	}
}

func TestLatestBesideATopicThatWasDenied(t *testing.T) {
	for protocol, want := range map[string]sdk.StartAt{"classic": sdk.StartLatest, "consumer": sdk.StartTimestamp} {
		r := &reader{set: &Settings{Start: "latest", Group: "g", GroupProtocol: protocol}, firstDenied: map[string]time.Time{"other": time.UnixMilli(7)}}
		if a := r.assignment(partition{"t", 0}, sdk.Stream{Topic: "t"}, nil, 1); a.Initial != want || want == sdk.StartTimestamp && a.TimestampMS != 7 {
			t.Errorf("%s: %+v", protocol, a)
		}
	}
}
