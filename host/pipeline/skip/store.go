package skip

import (
	"context"
	"fmt"

	"github.com/twg-io/twg/host/pipeline"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// store asks the gating sink's offset store about one stream at a time.
type store struct {
	sdk.OffsetStore
	owner   string
	fencing bool
}

// storeOf is nil if the sink keeps no coverage.
func storeOf(cfg pipeline.Config) *store {
	if s, ok := cfg.Sink.(sdk.OffsetStore); ok && cfg.SinkCaps.OffsetStore {
		return &store{s, cfg.Owner, cfg.SinkCaps.Fencing}
	}
	return nil
}

func (s *store) acquire(ctx context.Context, stream sdk.Stream) (sdk.Epoch, error) {
	if !s.fencing {
		return sdk.Epoch{}, nil
	}
	got, err := s.Acquire(ctx, s.owner, []sdk.Stream{stream})
	if err != nil {
		return sdk.Epoch{}, err
	}
	if len(got) != 1 {
		return sdk.Epoch{}, fmt.Errorf("the store gave %d epochs for %s", len(got), stream)
	}
	return got[0].Epoch, nil
}

func (s *store) coverage(ctx context.Context, stream sdk.Stream) (*coverage.Set, error) {
	got, err := s.Coverage(ctx, sdk.LaneRaw, []sdk.Stream{stream})
	if len(got) == 0 || got[0].Set == nil {
		return &coverage.Set{}, err
	}
	return got[0].Set, err
}
