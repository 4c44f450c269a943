package wire

import (
	"context"

	"github.com/twg-io/twg/internal/twgpb"
	"github.com/twg-io/twg/sdk"
)

func (s recoveryClient) Streams(ctx context.Context) ([]sdk.Stream, error) {
	streams, _, err := s.ListStreams(ctx, sdk.StreamQuery{})
	return streams, err
}

// ListStreams gets all streams from a plugin that does not know the query, and a fatal
// error from one that cannot list them.
func (s storeClient) ListStreams(ctx context.Context, q sdk.StreamQuery) ([]sdk.Stream, bool, error) {
	r, err := s.pb.Streams(ctx, toStreamQuery(q))
	if err != nil {
		return nil, false, fromStatus("list streams", err)
	}
	streams, err := fromStreams(r.Streams)
	return streams, r.More, err
}

func (s storeServer) Streams(ctx context.Context, r *twgpb.StreamsRequest) (*twgpb.StreamsResponse, error) {
	return answer(s, func(store sdk.RecoveryStore) (*twgpb.StreamsResponse, error) {
		q, err := fromStreamQuery(r)
		if err != nil {
			return nil, err
		}
		got, more, err := sdk.ListStreams(ctx, store, q)
		return &twgpb.StreamsResponse{Streams: toStreams(got), More: more}, err
	})
}

func toStreamQuery(q sdk.StreamQuery) *twgpb.StreamsRequest {
	r := &twgpb.StreamsRequest{Lacking: q.Lacking, Limit: uint32(q.Limit), Gated: q.Gated}
	if q.After != nil {
		r.After = toStream(*q.After)
	}
	return r
}

func fromStreamQuery(r *twgpb.StreamsRequest) (sdk.StreamQuery, error) {
	q := sdk.StreamQuery{Gated: r.Gated, Lacking: r.Lacking, Limit: int(r.Limit)}
	if r.After == nil {
		return q, nil
	}
	after, err := fromStream(r.After)
	q.After = &after
	return q, err
}
