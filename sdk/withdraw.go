package sdk

// Withdrawer is an Events that takes note of Withdraw.
type Withdrawer interface {
	Withdrawn([]Stream)
}

// Withdraw tells the host that streams are no longer assigned. Revoking and Lost name
// only runs: a host that has yet to start a stream would go on to acquire it, and fence
// its new owner. Call it after them, and before the streams are announced again.
// An older host ignores it.
func Withdraw(ev Events, streams []Stream) {
	if w, ok := ev.(Withdrawer); ok && len(streams) > 0 {
		w.Withdrawn(streams)
	}
}
