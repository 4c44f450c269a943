package pipeline

import (
	"hash/maphash"
	"sync/atomic"

	"github.com/twg-io/twg/sdk"
)

// keptEpochs is above the 100,000 files that file-source follows by default.
const keptEpochs = 110_000

// pastEpochs has the latest epoch that this host acquired of each stream, for at least
// the last keptEpochs streams. They only decide which of two hosts halts. If one is
// missing, that is the other host; if two names have the same hash, it is this one.
type pastEpochs struct {
	seed       maphash.Seed
	newer, old map[uint64]sdk.Epoch
	outdated   atomic.Bool
}

func newPastEpochs() *pastEpochs {
	return &pastEpochs{seed: maphash.MakeSeed(), newer: map[uint64]sdk.Epoch{}}
}

// outdate is for a store that has fallen back, and may not know them. Unlike the other
// methods it needs no turn.
func (p *pastEpochs) outdate() { p.outdated.Store(true) }

func (p *pastEpochs) get(s sdk.Stream) (sdk.Epoch, bool) {
	if p.outdated.Swap(false) {
		p.newer, p.old = map[uint64]sdk.Epoch{}, nil
	}
	key := maphash.Comparable(p.seed, s)
	e, ok := p.newer[key]
	if !ok {
		e, ok = p.old[key]
	}
	return e, ok
}

func (p *pastEpochs) put(s sdk.Stream, e sdk.Epoch) {
	if len(p.newer) >= keptEpochs {
		p.newer, p.old = map[uint64]sdk.Epoch{}, p.newer
	}
	p.newer[maphash.Comparable(p.seed, s)] = e
}

func (p *pastEpochs) forget(s sdk.Stream) {
	key := maphash.Comparable(p.seed, s)
	delete(p.newer, key)
	delete(p.old, key)
}
