package sdk

import "context"

// Inventory is a Sink with the capability OwnCoverage: as a secondary it can say
// what it holds. It need not be an OffsetStore.
type Inventory interface {
	// Held returns what the target durably holds of each stream now: every position
	// of a span that was answered as durable, with a record or without, except for
	// rows that were rejected or left out. It may run beside a session.
	Held(ctx context.Context, streams []Stream) ([]StreamCoverage, error)
}

// InventoryOf returns the inventory of a sink with OwnCoverage, whether it has Held
// or answers Coverage of LaneOwn. Sinks have no need to call it.
func InventoryOf(sink Sink) (Inventory, bool) {
	switch s := sink.(type) {
	case Inventory:
		return s, true
	case OffsetStore:
		return ownLane{s}, true
	}
	return nil, false
}

type ownLane struct{ store OffsetStore }

func (o ownLane) Held(ctx context.Context, streams []Stream) ([]StreamCoverage, error) {
	return o.store.Coverage(ctx, LaneOwn, streams)
}
