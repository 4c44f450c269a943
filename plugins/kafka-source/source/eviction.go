package source

import "context"

// eviction makes up for a silence of the client. When its request to join is refused
// because the group has evicted the member, it joins as a new one and keeps the
// partitions, although others may have read and committed them since. A classic
// coordinator would then accept their outdated positions. The same goes for a static
// member that was too late for a rebalance, and keeps even its id.
//
// The client makes its calls one at a time.
type eviction struct {
	// pending: the client counts partitions as its own that the source has given up.
	pending bool
	// mine is the whole of the latest assignment.
	mine map[string][]int32
}

// owned is which of the client's partitions the source has too.
func (e *eviction) owned(ofClient map[string][]int32) map[string][]int32 {
	if e.pending {
		return nil
	}
	return ofClient
}

// added is which partitions are new to the source, given those that are new to the client.
func (e *eviction) added(toClient map[string][]int32) map[string][]int32 {
	if !e.pending {
		return toClient
	}
	e.pending = false
	return e.mine
}

// noticeEviction is called before each join and after each that succeeds, so it sees
// every generation that the member is part of.
func (r *reader) noticeEviction(ctx context.Context, e *eviction) {
	if !r.connected.Load() {
		return
	}
	member, generation := r.client.GroupMetadata()
	if parts := r.table.others(nil); len(parts) > 0 && (member == "" || r.missedRebalance(generation)) {
		e.pending = true
		r.lostMembership(ctx, parts)
	}
	r.generation.Store(generation)
}

// missedRebalance leaves out dynamic members, which are evicted for that: not all
// coordinators count generations one by one.
func (r *reader) missedRebalance(generation int32) bool {
	last := r.generation.Load()
	return r.set.InstanceID != "" && last > 0 && generation > last+1
}

// credentials are those for a commit. Until a missed rebalance has been noticed they are
// the old ones, which the coordinator refuses.
func (r *reader) credentials() (member string, generation int32) {
	if member, generation = r.client.GroupMetadata(); r.missedRebalance(generation) {
		return member, r.generation.Load()
	}
	return member, generation
}
