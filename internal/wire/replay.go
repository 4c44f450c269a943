package wire

import (
	"cmp"
	"context"
	"errors"

	"google.golang.org/grpc/status"

	"github.com/twg-io/twg/internal/twgpb"
	"github.com/twg-io/twg/sdk"
)

// Replay serves what the sink holds. A sink that cannot is asked for nothing:
// its capabilities say so.
func (s sinkServer) Replay(r *twgpb.ReplayRequest, stream twgpb.Sink_ReplayServer) error {
	rp, ok := s.sink.(sdk.Replayer)
	if !ok {
		return s.UnimplementedSinkServer.Replay(r, stream)
	}
	from, err := fromStream(r.Stream)
	if err != nil {
		return toStatus(err)
	}
	return s.replay(stream, r.Bypass, func(f func(*sdk.Batch) error) ([]sdk.Span, error) {
		return rp.Replay(stream.Context(), sdk.Window{Stream: from, From: r.From, Next: r.Next}, f)
	})
}

func (s sinkServer) replay(stream twgpb.Sink_ReplayServer, bypass uint64, run func(func(*sdk.Batch) error) ([]sdk.Span, error)) error {
	out, err := s.s.bypasses.claim(stream.Context(), bypass)
	if err != nil {
		return toStatus(err)
	}
	read, err := run(func(b *sdk.Batch) error { return sendReplayed(stream, out, b) })
	if err != nil {
		return toStatus(err)
	}
	return stream.Send(&twgpb.ReplayEvent{Msg: &twgpb.ReplayEvent_Done{Done: &twgpb.ReplayDone{Read: each(read, toSpan)}}})
}

// sendReplayed returns once b is no longer read, because it is valid only until then.
func sendReplayed(stream twgpb.Sink_ReplayServer, out *bypass, b *sdk.Batch) error {
	read := make(chan struct{})
	if err := out.send(stream.SendMsg, outgoingReplay(toReplayBatch(b), b.Frame.Bytes(), func() { close(read) })); err != nil {
		if errors.Is(err, ErrConnection) { // the host has cancelled, which is no trouble of the sink's
			<-stream.Context().Done()
		}
		return cmp.Or(stream.Context().Err(), err)
	}
	select {
	case <-read:
		return nil
	case <-stream.Context().Done():
		return stream.Context().Err()
	}
}

type replayClient struct{ c *Client }

func (c replayClient) Replay(ctx context.Context, w sdk.Window, f func(*sdk.Batch) error) ([]sdk.Span, error) {
	return c.replay(ctx, "replay "+w.Stream.String(), f, func(ctx context.Context, bypass uint64) (replayEvents, error) {
		return twgpb.NewSinkClient(c.c.conn).Replay(ctx, &twgpb.ReplayRequest{Stream: toStream(w.Stream), From: w.From, Next: w.Next, Bypass: bypass})
	})
}

type replayEvents = twgpb.Sink_ReplayClient

func (c replayClient) replay(ctx context.Context, op string, f func(*sdk.Batch) error, call func(context.Context, uint64) (replayEvents, error)) ([]sdk.Span, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	in, bypass := c.c.openBypass(ctx, ctx)
	stream, err := call(ctx, bypass)
	if err != nil {
		return nil, fromStatus(op, err)
	}
	return receiveReplay(ctx, stream, in, op, f)
}

func receiveReplay(ctx context.Context, stream replayEvents, in *bypass, op string, f func(*sdk.Batch) error) ([]sdk.Span, error) {
	for {
		m, err := stream.Recv()
		if err != nil {
			return nil, fromStatus(op, err)
		}
		switch e := m.Msg.(type) {
		case *twgpb.ReplayEvent_Batch:
			if err := in.fill(&e.Batch.Frame, e.Batch.Bypassed); err != nil {
				return nil, cmp.Or(fromStatus(op, status.FromContextError(ctx.Err()).Err()), err)
			}
			if err := replayed(e.Batch, f); err != nil {
				return nil, err
			}
		case *twgpb.ReplayEvent_Done:
			return eachErr(e.Done.GetRead(), fromSpan)
		case *twgpb.ReplayEvent_Error:
			return nil, fromError(e.Error)
		default:
			return nil, violation("a replay event of a kind that was not agreed on")
		}
	}
}

func replayed(m *twgpb.ReplayBatch, f func(*sdk.Batch) error) error {
	b, err := fromReplayBatch(m)
	if err != nil {
		return err
	}
	defer b.Release()
	return f(b)
}
