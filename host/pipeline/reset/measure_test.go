package reset

import (
	"context"
	"errors"
	"testing"

	"github.com/twg-io/twg/sdk"
)

// refusing is a reader that fails to resolve one kind of place.
type refusing struct {
	sdk.Reader
	at   sdk.StartAt
	kind sdk.Kind
}

func (r refusing) Resolve(_ context.Context, queries []sdk.Query) ([]sdk.Resolved, error) {
	if queries[0].At == r.at {
		return nil, sdk.Errorf(r.kind, "resolve", "no")
	}
	return []sdk.Resolved{{Stream: queries[0].Stream}}, nil
}

func TestOnlyARefusedTimeIsTheUsersMistake(t *testing.T) {
	for r, want := range map[refusing]bool{
		{at: sdk.StartTimestamp, kind: sdk.KindFatal}:     true,
		{at: sdk.StartTimestamp, kind: sdk.KindRetryable}: false,
		{at: sdk.StartEarliest, kind: sdk.KindFatal}:      false,
	} {
		if err := measure(t.Context(), r, []Offer{{}}, Goal{At: sdk.StartTimestamp}); err == nil || errors.Is(err, ErrNoTimes) != want {
			t.Errorf("%s fails as %s: %v", r.at, r.kind, err)
		}
	}
}
