package ledger

import (
	"time"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// These functions define the values in a Table, for writing and reading alike.
// Changing one takes a new format number.

func codeAccount(c *coder, a *Account) {
	d := a.snapshot()
	text(c, &d.Lane)
	codeStream(c, &d.Stream)
	list(c, &d.Held, codeInterval)
	list(c, &d.SetAside, codeInterval)
	list(c, &d.Void, codeVoid)
	number(c, &d.Floor)
	codeEpoch(c, &d.Epoch)
	text(c, &d.Owner)
	list(c, &d.Cursors, func(c *coder, k *sdk.Cursor) {
		k.Stream = d.Stream
		number(c, &k.Position)
		text(c, &k.Token)
	})
	list(c, &a.windows, number)
	if c.reading {
		a.Key = d.Key
		a.Apply(d)
	}
}

func codeWindow(c *coder, w *Window) {
	number(c, &w.ID)
	text(c, &w.Lane)
	codeStream(c, &w.Stream)
	number(c, &w.From)
	number(c, &w.Next)
	number(c, &w.State)
	codeBool(c, &w.RetrySetAside)
	text(c, &w.Holder)
	number(c, &w.Fence)
	number(c, &w.LeaseVersion)
	codeTime(c, &w.Expires)
}

func codeStream(c *coder, s *sdk.Stream) {
	text(c, &s.Cluster)
	text(c, &s.Topic)
	text(c, &s.Incarnation)
	number(c, &s.Partition)
}

func codeInterval(c *coder, i *coverage.Interval) {
	number(c, &i.From)
	number(c, &i.Next)
}

func codeVoid(c *coder, v *coverage.Void) {
	codeInterval(c, &v.Interval)
	number(c, &v.Reason)
}

func codeEpoch(c *coder, e *sdk.Epoch) {
	token := e.Token[:]
	number(c, &e.Number)
	text(c, &token)
	copy(e.Token[:], token)
}

func codeBool(c *coder, b *bool) {
	n := 0
	if *b {
		n = 1
	}
	number(c, &n)
	*b = n != 0
}

func codeTime(c *coder, t *time.Time) {
	micros := t.UnixMicro()
	number(c, &micros)
	*t = time.UnixMicro(micros).UTC()
}
