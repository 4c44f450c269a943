package wire

import (
	"context"
	"io"
	"time"

	"github.com/twg-io/twg/internal/twgpb"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/frame"
)

const opListRefused = "list refused records"

var errKeepsNone = sdk.Errorf(sdk.KindFatal, opListRefused, "this sink keeps none")

func (s sinkServer) ListRefused(q *twgpb.ListRefusedRequest, stream twgpb.Sink_ListRefusedServer) error {
	lister, ok := s.sink.(sdk.RefusedLister)
	if !ok {
		return toStatus(errKeepsNone)
	}
	var b frame.Builder
	return toStatus(lister.ListRefused(stream.Context(), fromRefusedQuery(q), func(r *sdk.RefusedRecord) error {
		m, err := toRefusedRecord(&b, r)
		if err != nil {
			return err
		}
		return stream.Send(m)
	}))
}

// ListRefused fails without the capability keeps_refused.
func (c sinkClient) ListRefused(ctx context.Context, q sdk.RefusedQuery, f func(*sdk.RefusedRecord) error) error {
	if !c.caps.KeepsRefused || !c.c.typed.Load() {
		return errKeepsNone
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	stream, err := twgpb.NewSinkClient(c.c.conn).ListRefused(ctx, toRefusedQuery(q))
	if err != nil {
		return fromStatus(opListRefused, err)
	}
	for {
		r, err := nextRefused(stream)
		if r == nil {
			return err
		}
		if err := f(r); err != nil {
			return err
		}
	}
}

// nextRefused returns nil at the end of the list.
func nextRefused(stream twgpb.Sink_ListRefusedClient) (*sdk.RefusedRecord, error) {
	m, err := stream.Recv()
	switch {
	case err == io.EOF:
		return nil, nil
	case err != nil:
		return nil, fromStatus(opListRefused, err)
	}
	return fromRefusedRecord(m)
}

func toRefusedQuery(q sdk.RefusedQuery) *twgpb.ListRefusedRequest {
	out := &twgpb.ListRefusedRequest{Contract: text(q.Contract), Topic: []byte(q.Topic), Reason: text(string(q.Reason)), Rule: text(q.Rule), SinceUs: toMicros(q.Since)}
	if q.ID != [16]byte{} {
		out.Id = q.ID[:]
	}
	return out
}

func fromRefusedQuery(q *twgpb.ListRefusedRequest) sdk.RefusedQuery {
	out := sdk.RefusedQuery{Contract: q.Contract, Topic: string(q.Topic), Reason: sdk.RefusalReason(q.Reason), Rule: q.Rule, Since: fromMicros(q.SinceUs)}
	copy(out.ID[:], q.Id)
	return out
}

func toRefusedRecord(b *frame.Builder, r *sdk.RefusedRecord) (*twgpb.RefusedRecord, error) {
	b.Reset()
	b.Append(b.Stream(r.Stream), &r.Record)
	encoded, err := b.Encode(nil)
	return &twgpb.RefusedRecord{Id: r.ID[:], RefusedAtUs: toMicros(r.RefusedAt), Contract: text(r.Contract), Version: text(r.Version),
		Reason: text(string(r.Reason)), Rule: text(r.Rule), Detail: text(r.Detail), Frame: encoded}, err
}

func fromRefusedRecord(m *twgpb.RefusedRecord) (*sdk.RefusedRecord, error) {
	v, err := frame.Open(m.Frame)
	if err != nil {
		return nil, violation("the frame of a refused record: %v", err)
	}
	if v.NumRecords() != 1 || len(m.Id) != 16 {
		return nil, violation("a refused record has %d rows and an id of %d bytes", v.NumRecords(), len(m.Id))
	}
	out := &sdk.RefusedRecord{ID: [16]byte(m.Id), Stream: v.Stream(v.StreamIndex(0)), RefusedAt: fromMicros(m.RefusedAtUs),
		Contract: m.Contract, Version: m.Version, Reason: sdk.RefusalReason(m.Reason), Rule: m.Rule, Detail: m.Detail}
	v.Record(0, &out.Record)
	return out, nil
}

func toMicros(t time.Time) int64 {
	if t.IsZero() {
		return 0
	}
	return t.UnixMicro()
}

func fromMicros(us int64) time.Time {
	if us == 0 {
		return time.Time{}
	}
	return time.UnixMicro(us).UTC()
}
