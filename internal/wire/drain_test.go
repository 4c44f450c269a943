package wire

import (
	"context"
	"strings"
	"testing"

	"github.com/twg-io/twg/sdk"
)

// draining is a source that delivers a batch for each Drain.
type draining struct {
	*scripted
	t  *testing.T
	ev sdk.Events
}

func (d draining) Open(_ context.Context, ev sdk.Events) (sdk.Reader, error) {
	d.ev = ev
	return d, nil
}

func (d draining) Drain(ctx context.Context) error {
	return d.ev.Batch(ctx, batchOf(d.t, orders, 0, 1, 10))
}

func TestDrainReturnsAfterTheHostHasItsBatches(t *testing.T) {
	e := newEars()
	r, err := clientOf(t, draining{scripted: newScripted(), t: t}).Source().Open(t.Context(), e)
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close(ended())
	r.(sdk.CreditGranter).Grant(1 << 30)
	for i := range 900 {
		if err := r.(sdk.Drainer).Drain(t.Context()); err != nil || len(e.batches) != i+1 {
			t.Fatalf("the host has %d of %d batches; error %v", len(e.batches), i+1, err)
		}
	}
}

func TestDrainOfAReaderThatCannotIsAnError(t *testing.T) {
	r, _ := openScripted(t, newScripted(), newEars())
	if err := r.(sdk.Drainer).Drain(t.Context()); err == nil || !strings.Contains(err.Error(), "no sdk.Drainer") {
		t.Errorf("got %v", err)
	}
}
