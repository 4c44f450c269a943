package source

// eviction makes up for a silence of the client. When its request to join is refused
// because the group has evicted the member, it joins as a new one and keeps the
// partitions, although others may have read and committed them since. A classic
// coordinator would then accept their outdated positions.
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

// orphaned lists the partitions of a membership that the client has discarded.
func (r *reader) orphaned() map[string][]int32 {
	if !r.connected.Load() {
		return nil
	}
	if member, _ := r.client.GroupMetadata(); member != "" {
		return nil
	}
	return r.table.others(nil)
}
