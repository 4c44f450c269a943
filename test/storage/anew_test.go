//go:build services

package storage

import (
	"path/filepath"
	"sync"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"

	"github.com/twg-io/twg/host/pipeline/reset"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/test/services/kafka"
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

func twoBrokers(t *testing.T, oldProtocol string) *kafka.Cluster {
	c, err := kafka.Start(t.Context(), kafka.Config{Brokers: 2, OldProtocol: oldProtocol})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { c.Close() })
	return c
}

// readOld has a hundred records written and stored.
func (p *topic) readOld(s store) sdk.Stream {
	p.produce("old", 100)
	h := run(p.t, p, s, nil)
	defer h.stop()
	h.untilCommitted(100)
	return h.pipe.Status().Streams[0].Stream
}

// moveTo raises the leader epoch.
func (p *topic) moveTo(broker int32) {
	var move kadm.AlterPartitionAssignmentsReq
	move.Assign(p.name, 0, []int32{broker})
	if _, err := p.admin.AlterPartitionAssignments(p.t.Context(), move); err != nil {
		p.t.Fatal(err)
	}
	p.untilLeader(broker)
}

func (p *topic) createAnew() {
	if _, err := p.admin.DeleteTopic(p.t.Context(), p.name); err != nil {
		p.t.Fatal(err)
	}
	poll(p.t, "the new topic", func() bool {
		_, err := p.admin.CreateTopic(p.t.Context(), 1, 1, nil, p.name)
		return err == nil
	})
	p.connect(p.brokers)
}

func (p *topic) expire(below int64) {
	var offsets kadm.Offsets
	offsets.AddOffset(p.name, 0, below, -1)
	deleted, err := p.admin.DeleteRecords(p.t.Context(), offsets)
	if err != nil || deleted.Error() != nil {
		p.t.Fatal(err, deleted.Error())
	}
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
