package ledger

import (
	"fmt"

	"github.com/twg-io/twg/sdk"
)

// Acquire issues the next epoch of each stream. A stream that is named twice
// gets the same answer twice.
func (tx *Tx) Acquire(owner string, streams []sdk.Stream) (out []sdk.Acquired, err error) {
	issued := map[sdk.Stream]sdk.Acquired{}
	for _, s := range streams {
		if _, done := issued[s]; !done {
			if issued[s], err = tx.issue(owner, s); err != nil {
				return nil, err
			}
		}
		out = append(out, issued[s])
	}
	return out, nil
}

func (tx *Tx) issue(owner string, s sdk.Stream) (sdk.Acquired, error) {
	raw := tx.Raw(s)
	a := sdk.Acquired{Stream: s, Epoch: sdk.Epoch{Number: raw.Epoch.Number + 1}, Previous: raw.Owner}
	if _, err := tx.env.Random(a.Epoch.Token[:]); err != nil {
		return a, fmt.Errorf("draw the token of an epoch: %w", err)
	}
	tx.add(Delta{Key: raw.Key, Epoch: a.Epoch, Owner: owner})
	return a, nil
}

// Fence returns an error of kind fenced unless e is the current epoch. A stream
// that was never acquired has the zero epoch.
func (a *Account) Fence(e sdk.Epoch) error {
	switch {
	case e == a.Epoch:
		return nil
	case e.IsZero():
		return fenced("%s was acquired by %q (epoch %d) and the write has no epoch", a.Stream, a.Owner, a.Epoch.Number)
	case a.Epoch.IsZero():
		return fenced("the write has epoch %d of %s, which this store never issued", e.Number, a.Stream)
	case e.Number == a.Epoch.Number:
		return fenced("%s was acquired by %q under the same number, %d, as this write's: the store was restored meanwhile", a.Stream, a.Owner, e.Number)
	}
	return fenced("%s was acquired by %q (epoch %d); the write has epoch %d", a.Stream, a.Owner, a.Epoch.Number, e.Number)
}

func fenced(format string, args ...any) error { return sdk.Errorf(sdk.KindFenced, "", format, args...) }
