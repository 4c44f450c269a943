package lanes

import (
	"fmt"
	"io"

	"github.com/twg-io/twg/sdk/ledger"
)

// state is what the commits add up to. It is guarded by the log's lock.
type state struct {
	ledger.State
	begun bool // a commit was applied
	final bool // the log has ended
}

func newState() *state {
	st := &state{}
	st.Apply(ledger.Change{NextID: firstID()})
	return st
}

// begin starts a transaction. The hosts of a directory share no clock.
func (st *state) begin() *ledger.Tx { return st.Begin(ledger.Env{}) }

// holder is linklog's view of the state.
type holder struct{ *state }

func (holder) Suffix() string                              { return suffix }
func (holder) Read(r io.ReaderAt, n int64) (*entry, error) { return decode(r, n) }
func (holder) Write(w io.Writer, e *entry) error           { return encode(w, e) }
func (holder) ID(e *entry) [16]byte                        { return e.id }
func (holder) IsCheckpoint(e *entry) bool                  { return e.checkpoint }
func (holder) Entries(e *entry) int                        { return len(e.Deltas) + len(e.Windows) + len(e.Gone) }
func (h holder) Reset()                                    { *h.state = *newState() }
func (h holder) Whole() *entry                             { return h.whole() }

func (holder) Repair() string {
	return "or stop every host that uses the directory and remove it: windows and what the secondaries are known to hold are then forgotten, and recovery delivers to them again what raw holds"
}

// Apply adds a commit.
func (h holder) Apply(e *entry) error {
	if e.checkpoint || !h.begun {
		*h.state = state{}
	} else if e.NextID < h.NextID() {
		return fmt.Errorf("it numbers windows from %d, and %d was given before", e.NextID, h.NextID()-1)
	}
	h.begun, h.final = true, e.final
	h.State.Apply(e.Change)
	return nil
}

// whole is the state as a checkpoint.
func (st *state) whole() *entry {
	e := newEntry(st.Snapshot())
	e.checkpoint, e.final = true, st.final
	return e
}
