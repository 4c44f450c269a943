package sink

import (
	"errors"
	"testing"
)

func TestNoConnectionIsLentAfterAFailedWrite(t *testing.T) {
	n, failure := newLoan(nil), errors.New("the transaction is still open")
	for _, c := range []struct{ write, borrow error }{{nil, nil}, {failure, errNotLent}} {
		if err := n.write(t.Context(), func() error { return c.write }); !errors.Is(err, c.write) {
			t.Errorf("write: %v, want %v", err, c.write)
		}
		if err := n.borrow(t.Context(), func(*opened) error { return nil }); !errors.Is(err, c.borrow) {
			t.Errorf("after a write with the error %v: %v", c.write, err)
		}
	}
}
