package wire

import (
	"context"
	"errors"
	"slices"
	"testing"

	"github.com/twg-io/twg/sdk"
)

// recalling is a host whose store does what the first suffix says.
type recalling struct {
	*ears
	asked func()
}

func (r recalling) Recall(ctx context.Context, suffixes []string) ([]sdk.Recalled, error) {
	switch suffixes[0] {
	case "fail":
		return nil, sdk.Errorf(sdk.KindRetryable, "list", "away")
	case "hang":
		r.asked()
		<-ctx.Done()
	}
	return []sdk.Recalled{{Stream: sdk.Stream{Incarnation: suffixes[0]}, Next: 7}}, ctx.Err()
}

func TestRecallCrossesTheBoundary(t *testing.T) {
	s := newScripted()
	impatient, giveUp := context.WithCancel(t.Context())
	defer giveUp()
	r, err := clientOf(t, s).Source().Open(t.Context(), recalling{newEars(), giveUp})
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close(ended())
	ev := receive(t, s.opened, "open source")
	if _, err := sdk.Recall(impatient, ev, []string{"hang"}); !errors.Is(err, context.Canceled) {
		t.Errorf("of a store that hangs: %v", err)
	}
	if _, err := sdk.Recall(t.Context(), ev, []string{"fail"}); err == nil || errors.Is(err, errors.ErrUnsupported) {
		t.Errorf("of a store that fails: %v", err)
	}
	got, err := sdk.Recall(t.Context(), ev, []string{"\xff"})
	if want := []sdk.Recalled{{Stream: sdk.Stream{Incarnation: "\xff"}, Next: 7}}; err != nil || !slices.Equal(got, want) {
		t.Errorf("got %v, %v; want %v", got, err, want)
	}
}

func TestRecallOfAHostThatCannotTell(t *testing.T) {
	_, current := openScripted(t, newScripted(), newEars())
	for name, ev := range map[string]sdk.Events{"without a store": current, "an older one is not asked": sourceEvents{&sourceRun{}}} {
		if _, err := sdk.Recall(t.Context(), ev, []string{"a"}); !errors.Is(err, errors.ErrUnsupported) {
			t.Errorf("%s: %v", name, err)
		}
	}
}
