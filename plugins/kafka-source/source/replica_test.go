package source

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// redirect has the leader name the follower to those in its rack.
func redirect(b *broker, req *kmsg.FetchRequest, follower int32) (_ kmsg.Response, answered bool) {
	resp := emptyFetch(req, 10).(*kmsg.FetchResponse)
	resp.Topics[0].Partitions[0].PreferredReadReplica = follower
	return resp, req.Rack == "near" && b.CurrentNode() != follower
}

func TestRack(t *testing.T) {
	s := together(t)
	defer s.wait()
	for name, trouble := range map[string]*kerr.Error{"behind": kerr.OffsetOutOfRange, "no replica any more": kerr.NotLeaderForPartition} {
		s.run(name, func(t *testing.T) {
			b := filled(t, kfake.NumBrokers(2))
			follower := 1 - b.LeaderFor("t", 0)
			b.SetFollowers("t", 0, []int32{follower})
			b.ControlKey(int16(kmsg.Fetch), func(r kmsg.Request) (kmsg.Response, error, bool) {
				b.KeepControl()
				resp, answered := redirect(b, r.(*kmsg.FetchRequest), follower)
				return resp, nil, answered
			})
			fromLeader := b.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.Fetch}, Nodes: []int32{1 - follower}, Observe: true, Count: -1})
			set := b.settings("g", "t")
			set.Rack, set.MetadataMaxAge = "near", time.Minute
			h := newHost(t).open(set)
			if h.untilRows(10); fromLeader.Hits() > 0 {
				t.Error("the leader was read from")
			}
			b.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.Fetch}, Nodes: []int32{follower}, Err: trouble, Count: -1})
			b.fill("t", 0, 10, 10)
			h.untilRows(20)
			h.untilCalm()
		})
	}
}

func TestLeaderIsAskedAgainForAReplica(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := &reader{set: &Settings{Rack: "near", MetadataMaxAge: time.Minute}, table: newTable(), cluster: &cluster{brokers: []int32{0, 1}}}
		runs := []*run{{}, {}}
		r.follow(runs[0], 1)
		r.follow(runs[1], 7) // no such broker
		for _, expired := range []bool{false, true} {
			time.Sleep(40 * time.Second)
			if r.expireRoutes(runs); runs[0].fromFollower() == expired || (r.rackFor(runs) != "") != expired {
				t.Errorf("routes %v and %v, want expired: %t", runs[0].route, runs[1].route, expired)
			}
		}
	})
}
