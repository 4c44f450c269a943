package wire

import (
	"context"
	"errors"
	"time"

	"github.com/twg-io/twg/internal/twgpb"
	"github.com/twg-io/twg/sdk"
)

// longestRecall bounds the host's work for one Recall.
const longestRecall = time.Minute

// Recall implements sdk.Recaller. It is the only request that goes from a source to its host.
func (e sourceEvents) Recall(ctx context.Context, suffixes []string) ([]sdk.Recalled, error) {
	if !e.r.hostRecalls {
		return nil, errors.ErrUnsupported
	}
	request, answer := e.r.recalls.begin()
	defer e.r.recalls.end(request)
	if err := e.send(&twgpb.SourceEvent{Msg: &twgpb.SourceEvent_Recall{Recall: toRecall(ctx, request, suffixes)}}); err != nil {
		return nil, err
	}
	select {
	case m := <-answer:
		return fromRecalled(m)
	case <-ctx.Done():
		return nil, context.Cause(ctx)
	case <-e.r.ctx.Done():
		return nil, e.r.cause()
	}
}

// recall answers beside the inboxes, so that a sink that is away holds up no other event.
func (s *sourceSession) recall(m *twgpb.Recall) error {
	s.run(func() error {
		ctx, cancel := context.WithTimeout(s.ctx, min(time.Duration(m.GetDeadlineMs())*time.Millisecond, longestRecall))
		defer cancel()
		found, err := sdk.Recall(ctx, s.ev, each(m.GetSuffixes(), func(b []byte) string { return string(b) }))
		s.out.send(&twgpb.SourceCommand{Msg: &twgpb.SourceCommand_Recalled{Recalled: toRecalled(m.GetRequest(), found, err)}})
		return nil
	})
	return nil
}

func toRecall(ctx context.Context, request uint64, suffixes []string) *twgpb.Recall {
	left := longestRecall
	if deadline, ok := ctx.Deadline(); ok {
		left = time.Until(deadline)
	}
	return &twgpb.Recall{Request: request, DeadlineMs: left.Milliseconds(), Suffixes: each(suffixes, func(s string) []byte { return []byte(s) })}
}

func toRecalled(request uint64, found []sdk.Recalled, err error) *twgpb.Recalled {
	streams := each(found, func(r sdk.Recalled) *twgpb.RecalledStream {
		return &twgpb.RecalledStream{Stream: toStream(r.Stream), Next: r.Next}
	})
	return &twgpb.Recalled{Request: request, Streams: streams, Error: toError(err), Unsupported: errors.Is(err, errors.ErrUnsupported)}
}

func fromRecalled(m *twgpb.Recalled) ([]sdk.Recalled, error) {
	switch {
	case m.GetUnsupported():
		return nil, errors.ErrUnsupported
	case m.GetError() != nil:
		return nil, fromError(m.Error)
	}
	return eachErr(m.GetStreams(), func(r *twgpb.RecalledStream) (sdk.Recalled, error) {
		stream, err := fromStream(r.GetStream())
		return sdk.Recalled{Stream: stream, Next: r.GetNext()}, err
	})
}
