package source

import (
	"fmt"
	"sync/atomic"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"

	"github.com/twg-io/twg/sdk"
)

// TestEmptyTail: an empty answer before the end of the log is passed only where
// everything says that compaction has left nothing.
func TestEmptyTail(t *testing.T) {
	s := together(t)
	defer s.wait()
	for _, c := range []struct {
		name, policy  string
		versions      *kversion.Versions
		local, newest int64
		code          int16
		moves         bool
	}{
		{"compacted away", "compact", kversion.Stable(), 0, -1, 0, true},
		{"not a compacted topic", "delete", kversion.Stable(), 0, -1, 0, false},
		{"in a remote store", "compact", kversion.Stable(), 5, -1, 0, false},
		{"a record is known to follow", "compact", kversion.Stable(), 0, 9, 0, false},
		{"the question is not supported", "compact", kversion.Stable(), 0, -1, kerr.UnsupportedVersion.Code, false},
		{"Redpanda takes it for a time", "compact", redpanda(), 0, -1, 0, false},
		{"so does Kafka 3.4", "compact", kversion.V3_4_0(), 0, -1, 0, false},
	} {
		s.run(c.name, func(t *testing.T) {
			b := newBroker(t, kfake.MaxVersions(c.versions))
			b.create(1, "t", map[string]*string{"cleanup.policy": &c.policy})
			b.fill("t", 0, 0, 10)
			var fetches atomic.Int32
			var readable atomic.Bool
			b.ControlKey(int16(kmsg.Fetch), func(r kmsg.Request) (kmsg.Response, error, bool) {
				b.KeepControl()
				fetches.Add(1)
				return emptyFetch(r.(*kmsg.FetchRequest), 10), nil, !readable.Load()
			})
			b.ControlKey(int16(kmsg.ListOffsets), func(r kmsg.Request) (kmsg.Response, error, bool) {
				b.KeepControl()
				req := r.(*kmsg.ListOffsetsRequest)
				offset, special := map[int64]int64{atEarliestLocal: c.local, atMaxTimestamp: c.newest}[req.Topics[0].Partitions[0].Timestamp]
				return localOffset(req, offset, c.code), nil, special
			})
			h := newHost(t).open(b.settings("g", "t"))
			if !c.moves {
				b.poll("decision", func() bool { return fetches.Load() > emptyAnswers })
				h.untilWaiting("returns nothing at offset 0 of t/0")
				readable.Store(true)
				h.untilRows(10)
			}
			h.untilAt("t", 0, 10)
			b.untilCommitted("g", "t", 0, 10)
			h.untilCalm()
		})
	}
}

func TestEmptyTailBesideABusyPartition(t *testing.T) {
	t.Parallel()
	b := newBroker(t, kfake.NumBrokers(1))
	b.create(2, "t", map[string]*string{"cleanup.policy": new("compact")})
	b.ControlKey(int16(kmsg.Fetch), func(r kmsg.Request) (kmsg.Response, error, bool) {
		b.KeepControl()
		req := r.(*kmsg.FetchRequest)
		resp := emptyFetch(req, 10).(*kmsg.FetchResponse)
		for i, asked := range req.Topics[0].Partitions {
			if p := &resp.Topics[0].Partitions[i]; p.Partition == 1 {
				p.HighWatermark, p.LastStableOffset = asked.FetchOffset+1, asked.FetchOffset+1
				p.RecordBatches = sealed(kmsg.RecordBatch{FirstOffset: asked.FetchOffset, Magic: 2, NumRecords: 1, Records: (&kmsg.Record{Length: 6}).AppendTo(nil)})
			}
		}
		return resp, nil, true
	})
	b.ControlKey(int16(kmsg.ListOffsets), func(r kmsg.Request) (kmsg.Response, error, bool) {
		b.KeepControl()
		req := r.(*kmsg.ListOffsetsRequest)
		offset, special := map[int64]int64{atEarliestLocal: 0, atMaxTimestamp: -1}[req.Topics[0].Partitions[0].Timestamp]
		return localOffset(req, offset, 0), nil, special
	})
	h := newHost(t).open(b.settings("g", "t"))
	h.untilRows(1)
	h.untilAt("t", 0, 10)
}

// A broker would take a position behind the end of the last epoch that was read for a truncation.
func TestEmptyTailOfALaterLeader(t *testing.T) {
	t.Parallel()
	b := newBroker(t, kfake.NumBrokers(2))
	b.create(1, "t", map[string]*string{"cleanup.policy": new("compact")})
	b.fill("t", 0, 0, 10)
	read := history{{b.epoch("t"), 0}}
	b.moveLeader("t")
	b.fill("t", 0, 10, 10)
	b.ControlKey(int16(kmsg.Fetch), func(r kmsg.Request) (kmsg.Response, error, bool) {
		b.KeepControl()
		req := r.(*kmsg.FetchRequest)
		asked, resp := req.Topics[0].Partitions[0], emptyFetch(req, 20).(*kmsg.FetchResponse)
		cut := asked.FetchOffset > 10 && asked.LastFetchedEpoch == read.last()
		if d := &resp.Topics[0].Partitions[0].DivergingEpoch; cut {
			d.Epoch, d.EndOffset = read.last(), 10
		}
		return resp, nil, cut || asked.FetchOffset < 20
	})
	b.ControlKey(int16(kmsg.ListOffsets), func(r kmsg.Request) (kmsg.Response, error, bool) {
		b.KeepControl()
		req := r.(*kmsg.ListOffsetsRequest)
		offset, special := map[int64]int64{atEarliestLocal: 0, atMaxTimestamp: 9}[req.Topics[0].Partitions[0].Timestamp]
		return localOffset(req, offset, 0), nil, special
	})
	h, s := manual(t, b, b.settings("g", "t"))
	if err := h.startAs(sdk.Start{Stream: s, Run: newRun(), Position: 10, Cursor: read.token()}); err != nil {
		t.Fatal(err)
	}
	h.untilAt("t", 0, 20)
	b.fill("t", 0, 20, 1)
	h.until("a row or a gap", func() bool { return len(h.rows)+len(h.gaps) > 0 })
	if len(h.gaps) > 0 {
		t.Fatalf("gap %+v", h.gaps[0])
	}
	h.wantCursors(fmt.Sprintf(`[10 {"twg":1,"epochs":null} 20 {"twg":1,"epochs":[[%d,20]]}]`, b.epoch("t")))
}

func TestDamageOnTheWayIsFetchedAgain(t *testing.T) {
	s := together(t)
	defer s.wait()
	for name, at := range map[string]int{"offset": 7, "length": 9, "epoch": 13, "format": 16, "checksum": 18, "last offset": 26, "record": 63} {
		s.run(name, func(t *testing.T) {
			b := filled(t)
			raw := sealed(kmsg.RecordBatch{Magic: 2, NumRecords: 1, Records: (&kmsg.Record{Length: 6}).AppendTo(nil)})
			raw[at] ^= 4
			b.ControlKey(int16(kmsg.Fetch), func(r kmsg.Request) (kmsg.Response, error, bool) {
				resp := emptyFetch(r.(*kmsg.FetchRequest), 10).(*kmsg.FetchResponse)
				resp.Topics[0].Partitions[0].RecordBatches = raw
				return resp, nil, true
			})
			h := newHost(t).open(b.settings("g", "t"))
			if first := h.untilRows(10)[0]; string(first.key) != "k0" {
				t.Errorf("the first row is %+v", first)
			}
			h.untilCalm()
		})
	}
}
