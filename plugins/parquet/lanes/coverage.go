package lanes

import (
	"context"
	"slices"

	"github.com/twg-io/twg/plugins/parquet/footer"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/ledger"
)

// Coverage returns what a lane holds, has void and has set aside, durably.
func (s *Store) Coverage(ctx context.Context, lane string, streams []sdk.Stream) (out []sdk.StreamCoverage, err error) {
	err = s.read(ctx, "read coverage of lane "+lane, func(st *state) { out = st.begin().Coverage(lane, streams) })
	return out, err
}

// LiveFloors returns the live floors of streams in a lane, in their order.
func (s *Store) LiveFloors(ctx context.Context, lane string, streams []sdk.Stream) ([]int64, error) {
	var out []int64
	err := s.read(ctx, "read live floors of lane "+lane, func(st *state) {
		out = nil
		for _, stream := range streams {
			out = append(out, st.Account(ledger.Key{Lane: lane, Stream: stream}).Floor)
		}
	})
	return out, err
}

// Streams returns every stream that a lane has coverage of.
func (s *Store) Streams(ctx context.Context) (out []sdk.Stream, err error) {
	err = s.read(ctx, "list streams", func(st *state) { out = st.begin().Streams() })
	return out, err
}

// Lacked returns the streams of the ranges that a lane does not hold whole.
func (s *Store) Lacked(ctx context.Context, lane string, ranges []sdk.Window) (out []sdk.Stream, err error) {
	err = s.read(ctx, "read coverage of lane "+lane, func(st *state) { out = st.Lacked(lane, ranges) })
	return out, err
}

// Record adds to a lane's coverage and raises its live floors. Epochs are in the
// other log, so the caller checks them.
func (s *Store) Record(ctx context.Context, lane string, records []sdk.CoverageRecord) error {
	if err := ledger.CheckLane(lane); err != nil {
		return rejected("record coverage: %w", err)
	}
	records = slices.Clone(records)
	for i, r := range records {
		if err := footer.CheckStream(r.Stream); err != nil {
			return sdk.Errorf(sdk.KindFatal, "record coverage", "%w", err)
		}
		records[i].Epoch = sdk.Epoch{}
	}
	return s.change(ctx, "record coverage of lane "+lane, func(tx *ledger.Tx) error { return tx.Record(lane, records) })
}
