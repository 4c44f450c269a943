package pipeline

import (
	"bytes"
	"context"
	"log/slog"
	"testing"

	"github.com/twg-io/twg/sdk"
)

type unlistable struct {
	sdk.OffsetStore
	kind sdk.Kind
}

func (u unlistable) ListStreams(context.Context, sdk.StreamQuery) ([]sdk.Stream, bool, error) {
	return nil, false, sdk.Errorf(u.kind, "list streams", "no")
}

func TestAFailedListingIsNeverSilent(t *testing.T) {
	for kind, fails := range map[sdk.Kind]bool{sdk.KindRetryable: true, sdk.KindFatal: false} {
		var log bytes.Buffer
		s := &starter{env: &env{store: unlistable{kind: kind}, log: slog.New(slog.NewTextHandler(&log, nil))}}
		if _, err := s.storedIncarnations(t.Context()); (err != nil) != fails || (log.Len() == 0) != fails {
			t.Errorf("%v: error %v, log %q", kind, err, &log)
		}
	}
}
