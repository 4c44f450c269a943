package ledger

import (
	"iter"
	"time"

	"github.com/twg-io/twg/sdk"
)

// Env is what the rules need from outside.
type Env struct {
	// Now is the clock that ends leases. Leave it nil if the processes on one
	// target share none: hosts then watch leases expire (sdk.NoClock).
	Now func() time.Time
	// Random fills the tokens of epochs, like Read of crypto/rand. Only Acquire
	// needs it.
	Random func([]byte) (int, error)
}

// source is the ledger as it was when a transaction began.
type source interface {
	Account(Key) *Account
	Window(id uint64) (Window, bool)
	NextID() uint64
	allAccounts() iter.Seq[*Account]
	allWindows() iter.Seq[Window]
}

// Tx is one transaction, for one goroutine. It sees its own changes. After an
// error it must be dropped, along with any rows that were written for it.
//
// Methods that sdk.RecoveryStore also has keep the promises made there.
type Tx struct {
	env    Env
	base   source
	change Change

	accounts map[Key]*Account   // those that were changed
	windows  map[uint64]*Window // likewise; nil: gone
}

// Change returns what the transaction has done so far.
func (tx *Tx) Change() Change { return tx.change }

// Account returns an account, which is empty if nothing is known of it.
func (tx *Tx) Account(k Key) *Account {
	if a := tx.accounts[k]; a != nil {
		return a
	}
	return tx.base.Account(k)
}

// Raw returns a stream's account in the gating lane.
func (tx *Tx) Raw(s sdk.Stream) *Account { return tx.Account(RawKey(s)) }

func (tx *Tx) edit(k Key) *Account {
	if tx.accounts[k] == nil {
		put(&tx.accounts, k, tx.base.Account(k).clone())
	}
	return tx.accounts[k]
}

func (tx *Tx) add(d Delta) {
	if !d.empty() {
		tx.edit(d.Key).Apply(d)
		tx.change.Deltas = append(tx.change.Deltas, d)
	}
}

func (tx *Tx) window(id uint64) (Window, bool) {
	switch w, changed := tx.windows[id]; {
	case !changed:
		return tx.base.Window(id)
	case w != nil:
		return *w, true
	}
	return Window{}, false
}

func (tx *Tx) windowsOf(k Key) (out []Window) {
	for _, id := range tx.Account(k).windows {
		if w, ok := tx.window(id); ok {
			out = append(out, w)
		}
	}
	return out
}

// eachWindow visits a lane's windows in no particular order.
func (tx *Tx) eachWindow(lane string, visit func(Window)) {
	for w := range tx.base.allWindows() {
		if _, changed := tx.windows[w.ID]; !changed && w.Lane == lane {
			visit(w)
		}
	}
	for _, w := range tx.windows {
		if w != nil && w.Lane == lane {
			visit(*w)
		}
	}
}

// addWindow gives w the next id.
func (tx *Tx) addWindow(w sdk.RecoveryWindow) sdk.RecoveryWindow {
	if w.ID = tx.change.NextID; w.ID == 0 {
		w.ID = tx.base.NextID()
	}
	tx.change.NextID = w.ID + 1
	a := tx.edit(Key{w.Lane, w.Stream})
	a.windows = append(a.windows, w.ID)
	return tx.putWindow(Window{RecoveryWindow: w})
}

func (tx *Tx) putWindow(w Window) sdk.RecoveryWindow {
	put(&tx.windows, w.ID, &w)
	tx.change.Windows = append(tx.change.Windows, w)
	return tx.withLease(w)
}

func (tx *Tx) dropWindow(w Window) {
	tx.edit(w.key()).forget(w.ID)
	put(&tx.windows, w.ID, nil)
	tx.change.Gone = append(tx.change.Gone, w.ID)
}
