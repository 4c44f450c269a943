//go:build services

package storage

import (
	"path/filepath"
	"sync"
	"testing"

	"github.com/twg-io/twg/host/pipeline/reset"
	"github.com/twg-io/twg/sdk"
)

// Without topic ids, only the leader epochs tell that a topic was created anew.
func TestAnotherLogIsReadWhole(t *testing.T) {
	t.Parallel()
	c := twoBrokers(t, "2.7")
	var cases sync.WaitGroup // they mostly wait, so -parallel need not limit them
	defer cases.Wait()
	for name, x := range map[string]struct {
		moved          bool // the old topic has had another leader
		first, records int  // of the new one
	}{
		"shorter":         {false, 0, 30},
		"longer":          {true, 0, 150},
		"shorter-expired": {true, 10, 30},
	} {
		cases.Go(func() {
			t.Run(name, func(t *testing.T) {
				p, s := replicated(t, c, name, 1).as(name), directory(filepath.Join(t.TempDir(), "lake"))
				if x.moved {
					p.moveTo(2)
				}
				p.readOld(s)
				p.createAnew()
				p.produce("new", x.records)
				p.expire(int64(x.first))

				h := run(t, p, s, goOn)
				h.untilCommitted(int64(x.records))
				h.stop()
				want(t, s, "~1", int64(x.first), words("new", x.records-x.first)...)
			})
		})
	}
}

// What was read before a reset says nothing of the leaders whose records it passes over.
func TestResetPassesAChangeOfLeader(t *testing.T) {
	t.Parallel()
	p, s := replicated(t, twoBrokers(t, ""), "orders", 1).as("g"), directory(filepath.Join(t.TempDir(), "lake"))
	stream := p.readOld(s)
	p.moveTo(2)
	p.produce("backlog", 50)
	resetTo(t, s, stream, 150)
	p.produce("new", 30)

	h := run(t, p, s, nil)
	h.untilCommitted(180)
	h.stop()
	want(t, s, stream.Incarnation+"~1", 150, words("new", 30)...)
}

// A replica that is made after compaction has never heard of the epoch that was read last.
func TestCompactedEpochIsNoCut(t *testing.T) {
	t.Parallel()
	p, s := replicated(t, twoBrokers(t, ""), "orders", 1).as("g"), directory(filepath.Join(t.TempDir(), "lake"))
	p.compact()
	p.put("kept")
	p.moveTo(2)
	p.put("replaced")
	h := run(t, p, s, nil)
	h.untilCommitted(2)
	h.stop()
	p.moveTo(1)
	var end int64
	poll(t, "compaction", func() bool {
		end = p.put("replaced") // the newest segment is spared
		return p.firstFrom(1) > 1
	})
	p.moveTo(2)

	h = run(t, p, s, nil)
	h.untilCommitted(end)
	h.stop()
}

// readOld has a hundred records written and stored.
func (p *topic) readOld(s store) sdk.Stream {
	p.produce("old", 100)
	h := run(p.t, p, s, nil)
	defer h.stop()
	h.untilCommitted(100)
	return h.pipe.Status().Streams[0].Stream
}

func resetTo(t *testing.T, s store, stream sdk.Stream, position int64) {
	sink, _ := s.plugin(t)
	offsets, offers := sink.(sdk.OffsetStore), []reset.Offer{{Assignment: sdk.Assignment{Stream: stream}}}
	steps, err := reset.Plan(t.Context(), offsets, offers, func(reset.Offer) int64 { return position })
	if err == nil {
		err = reset.Apply(t.Context(), offsets, "operator", nil, steps)
	}
	if err != nil {
		t.Fatal(err)
	}
}
