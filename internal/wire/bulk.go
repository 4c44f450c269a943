package wire

import (
	"context"
	"time"

	"github.com/twg-io/twg/internal/twgpb"
	"github.com/twg-io/twg/sdk"
)

func (s recoveryClient) ClaimWindows(ctx context.Context, claims []sdk.WindowClaim) ([]sdk.RecoveryWindow, error) {
	r, err := s.pb.ClaimWindows(ctx, &twgpb.ClaimWindowsRequest{Claims: each(claims, toClaim)})
	if err != nil {
		return nil, fromStatus("claim windows", err)
	}
	return eachErr(r.Windows, fromWindow)
}

func (s recoveryClient) RenewWindows(ctx context.Context, leases []sdk.WindowLease, ttl time.Duration) error {
	toLease := func(l sdk.WindowLease) *twgpb.WindowLease { return &twgpb.WindowLease{Id: l.ID, Fence: l.Fence} }
	_, err := s.pb.RenewWindows(ctx, &twgpb.RenewWindowsRequest{Leases: each(leases, toLease), TtlMs: ttl.Milliseconds()})
	return fromStatus("renew the leases of windows", err)
}

func (s recoveryClient) CompleteWindows(ctx context.Context, completions []sdk.WindowCompletion) error {
	_, err := s.pb.CompleteWindows(ctx, &twgpb.CompleteWindowsRequest{Completions: each(completions, toCompletion)})
	return fromStatus("complete windows", err)
}

func (c replayClient) ReplayWindows(ctx context.Context, windows []sdk.Window, f func(*sdk.Batch) error) ([]sdk.Span, error) {
	return c.replay(ctx, "replay "+sdk.DescribeWindows(windows), f, func(ctx context.Context, bypass uint64) (replayEvents, error) {
		return twgpb.NewSinkClient(c.c.conn).ReplayWindows(ctx, &twgpb.ReplayWindowsRequest{Windows: each(windows, toReplayWindow), Bypass: bypass})
	})
}

func toReplayWindow(w sdk.Window) *twgpb.ReplayWindow {
	return &twgpb.ReplayWindow{Stream: toStream(w.Stream), From: w.From, Next: w.Next}
}

func fromReplayWindow(w *twgpb.ReplayWindow) (sdk.Window, error) {
	stream, err := fromStream(w.GetStream())
	return sdk.Window{Stream: stream, From: w.GetFrom(), Next: w.GetNext()}, err
}

func (s storeServer) ClaimWindows(ctx context.Context, r *twgpb.ClaimWindowsRequest) (*twgpb.ClaimWindowsResponse, error) {
	bulk, ok := s.store.(sdk.BulkStore)
	if !ok {
		return s.UnimplementedOffsetStoreServer.ClaimWindows(ctx, r)
	}
	got, err := bulk.ClaimWindows(ctx, each(r.Claims, fromClaim))
	return &twgpb.ClaimWindowsResponse{Windows: each(got, toWindow)}, toStatus(err)
}

func (s storeServer) RenewWindows(ctx context.Context, r *twgpb.RenewWindowsRequest) (*twgpb.RenewWindowsResponse, error) {
	bulk, ok := s.store.(sdk.BulkStore)
	if !ok {
		return s.UnimplementedOffsetStoreServer.RenewWindows(ctx, r)
	}
	leases := each(r.Leases, func(l *twgpb.WindowLease) sdk.WindowLease { return sdk.WindowLease{ID: l.GetId(), Fence: l.GetFence()} })
	return &twgpb.RenewWindowsResponse{}, toStatus(bulk.RenewWindows(ctx, leases, time.Duration(r.TtlMs)*time.Millisecond))
}

func (s storeServer) CompleteWindows(ctx context.Context, r *twgpb.CompleteWindowsRequest) (*twgpb.CompleteWindowResponse, error) {
	bulk, ok := s.store.(sdk.BulkStore)
	if !ok {
		return s.UnimplementedOffsetStoreServer.CompleteWindows(ctx, r)
	}
	completions, err := eachErr(r.Completions, fromCompletion)
	if err == nil {
		err = bulk.CompleteWindows(ctx, completions)
	}
	return &twgpb.CompleteWindowResponse{}, toStatus(err)
}

func (s sinkServer) ReplayWindows(r *twgpb.ReplayWindowsRequest, stream twgpb.Sink_ReplayWindowsServer) error {
	bulk, ok := s.sink.(sdk.BulkStore)
	if !ok {
		return s.UnimplementedSinkServer.ReplayWindows(r, stream)
	}
	windows, err := eachErr(r.Windows, fromReplayWindow)
	if err != nil {
		return toStatus(err)
	}
	return s.replay(stream, r.Bypass, func(f func(*sdk.Batch) error) ([]sdk.Span, error) {
		return bulk.ReplayWindows(stream.Context(), windows, f)
	})
}
