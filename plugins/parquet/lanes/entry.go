package lanes

import (
	"crypto/rand"
	"math/big"

	"github.com/twg-io/twg/sdk/ledger"
)

// entry is one commit: what it adds to the state, or, as a checkpoint, all of
// it.
type entry struct {
	ledger.Change
	id         [16]byte
	checkpoint bool
	final      bool // a checkpoint that ends a plain log: see Convert
}

func newEntry(c ledger.Change) *entry {
	e := &entry{Change: c}
	rand.Read(e.id[:])
	return e
}

// firstID is where a new log begins to number windows. It is random, so that
// an id that somebody remembers from a log that was removed is none of this
// one's.
func firstID() uint64 {
	n, err := rand.Int(rand.Reader, big.NewInt(1<<32))
	if err != nil {
		panic(err) // crypto/rand does not fail
	}
	return n.Uint64()<<20 + 1
}
