package wire

import (
	"context"

	"github.com/twg-io/twg/internal/twgpb"
	"github.com/twg-io/twg/sdk"
)

// Held implements sdk.Inventory. A plugin without the feature roles is asked for
// the lane without a name.
func (c sinkClient) Held(ctx context.Context, streams []sdk.Stream) ([]sdk.StreamCoverage, error) {
	if !c.c.roles.Load() {
		return storeClient{twgpb.NewOffsetStoreClient(c.c.conn)}.Coverage(ctx, sdk.LaneOwn, streams)
	}
	r, err := twgpb.NewSinkClient(c.c.conn).Held(ctx, &twgpb.HeldRequest{Streams: toStreams(streams)})
	if err != nil {
		return nil, fromStatus("read what the sink holds", err)
	}
	return eachErr(r.Streams, fromStreamCoverage)
}

func (s sinkServer) Held(ctx context.Context, r *twgpb.HeldRequest) (*twgpb.CoverageResponse, error) {
	inventory, ok := sdk.InventoryOf(s.sink)
	if !ok {
		return nil, toStatus(sdk.Errorf(sdk.KindFatal, "", "this sink cannot say what it holds: own_coverage needs an sdk.Inventory"))
	}
	return serveHeld(ctx, inventory, r.Streams)
}

func serveHeld(ctx context.Context, inventory sdk.Inventory, asked []*twgpb.Stream) (*twgpb.CoverageResponse, error) {
	streams, err := fromStreams(asked)
	if err != nil {
		return nil, toStatus(err)
	}
	got, err := inventory.Held(ctx, streams)
	return &twgpb.CoverageResponse{Streams: each(got, toStreamCoverage)}, toStatus(err)
}
