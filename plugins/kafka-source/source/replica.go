package source

import (
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// route is where a run is fetched from, if that is not left to its leader. It
// belongs to whoever holds the run.
type route struct {
	// follower is the replica in our rack that the leader has named, if following.
	follower  int32
	following bool
	// until is when the leader is asked again which replica to use: a follower
	// may have fallen behind, or come back.
	until time.Time
}

// servedBy reports whether the run is to be fetched from a broker. The table's
// lock is held.
func (r *reader) servedBy(x *run, broker int32) bool {
	l, ok := r.cluster.leader(x)
	if x.route.following {
		return ok && x.route.follower == broker
	}
	return ok && l.broker == broker
}

func (x *run) fromFollower() bool { return x.route.following }

// rackFor is the rack to name in a request. A leader that knows it sends no
// records, only the follower's id, so it is left out while a run avoids one.
func (r *reader) rackFor(runs []*run) string {
	if r.set.Rack == "" || slices.ContainsFunc(runs, (*run).avoidsFollower) {
		return ""
	}
	return r.set.Rack
}

// redirected keeps a run with its leader until its lag can be told. The follower
// may be silent, or busy with a request that waits for records.
func (r *reader) redirected(x *run, p *kmsg.FetchResponseTopicPartition) {
	if !x.fromFollower() && !x.awaitsLeader() && !x.back.found && r.table.holdsLag(x.id, p.LastStableOffset) {
		x.back.atLeader = true
		return
	}
	r.follow(x, p.PreferredReadReplica)
}

func (x *run) awaitsLeader() bool { return x.back.atLeader }

func (x *run) avoidsFollower() bool {
	return x.awaitsLeader() || !x.route.following && time.Now().Before(x.route.until)
}

// follow takes the leader's advice.
func (r *reader) follow(x *run, follower int32) {
	if x.fromFollower() || !slices.Contains(r.cluster.brokerIDs(), follower) {
		r.backToLeader(x)
		return
	}
	r.table.reroute(x, route{follower: follower, following: true, until: time.Now().Add(r.set.MetadataMaxAge)})
}

// backToLeader avoids the follower for a while. Only the leader's word counts
// about errors, gaps and cuts.
func (r *reader) backToLeader(x *run) {
	r.table.reroute(x, route{until: time.Now().Add(r.set.MetadataMaxAge)})
	r.wantMetadata()
}

// expireRoutes hands runs back to their leaders when it is time to ask again.
func (r *reader) expireRoutes(runs []*run) {
	for _, x := range runs {
		if x.fromFollower() && time.Now().After(x.route.until) {
			r.table.reroute(x, route{})
		}
	}
}

func (t *table) reroute(x *run, to route) {
	t.mu.Lock()
	defer t.mu.Unlock()
	x.route = to
}
