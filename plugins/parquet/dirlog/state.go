package dirlog

import (
	"crypto/rand"
	"fmt"

	"github.com/twg-io/twg/plugins/parquet/footer"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/ledger"
)

// state is what the commits say: a ledger with lane raw only.
type state struct{ ledger.State }

func newState() *state { return &state{} }

func (st *state) begin() *ledger.Tx { return st.Begin(ledger.Env{Random: rand.Read}) }

// peek returns a stream's account, which is read-only.
func (st *state) peek(s sdk.Stream) *ledger.Account { return st.Account(ledger.RawKey(s)) }

// apply adds a commit. An error means that it can not have been written by the
// rules, and leaves st undefined.
func (st *state) apply(f *footer.Footer) error {
	if f.Kind == footer.Checkpoint {
		*st = state{}
	}
	if f.Kind == footer.Data || f.Kind == footer.Record {
		if err := st.check(f); err != nil {
			return err
		}
	}
	st.Apply(changeOf(f))
	return nil
}

// check is what the writer must have checked before it linked the commit.
func (st *state) check(f *footer.Footer) error {
	for _, e := range f.Epochs {
		if p := st.peek(e.Stream); p.Epoch != e.Epoch {
			return fmt.Errorf("it was written under epoch %d of %s, whose epoch was %d then", e.Number, e.Stream, p.Epoch.Number)
		}
	}
	for _, s := range f.Spans {
		if held := st.peek(s.Stream).Set.HeldWithin(s.Interval); useCoverage && len(held) > 0 {
			return fmt.Errorf("it holds [%d,%d) of %s, which an earlier commit holds too", held[0].From, held[0].Next, s.Stream)
		}
	}
	return nil
}

// whole is the state as a checkpoint.
func (st *state) whole() *footer.Footer { return footerOf(footer.Checkpoint, st.Snapshot()) }
