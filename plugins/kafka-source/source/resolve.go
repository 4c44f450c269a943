package source

import (
	"cmp"
	"context"

	"github.com/twg-io/twg/sdk"
)

// resolve turns the queries into positions.
func (r *reader) resolve(ctx context.Context, queries []sdk.Query) ([]sdk.Resolved, error) {
	if !r.connected.Load() {
		return nil, sdk.Errorf(sdk.KindRetryable, "list offsets", "no broker has answered yet")
	}
	at := make(map[partition]int64, len(queries))
	for _, q := range queries {
		timestamp, err := queryTimestamp(q)
		if err != nil {
			return nil, err
		}
		at[partition{q.Stream.Topic, q.Stream.Partition}] = timestamp
	}
	answers, err := r.offsetsOrEnds(ctx, at)
	if err != nil {
		return nil, sdk.Errorf(sdk.KindRetryable, "list offsets", "%w%s", plain{err}, hintFor(err))
	}
	r.raiseToLogStart(ctx, at, answers)
	// A topic that was created anew in between would give positions of
	// another stream.
	if _, err := r.refreshNow(ctx); err != nil {
		return nil, sdk.Errorf(sdk.KindRetryable, "read metadata", "%w%s", plain{err}, hintFor(err))
	}
	return r.resolved(queries, answers)
}

func queryTimestamp(q sdk.Query) (int64, error) {
	switch q.At {
	case sdk.StartEarliest:
		return atEarliest, nil
	case sdk.StartLatest:
		return atLatest, nil
	case sdk.StartTimestamp:
		if q.TimestampMS >= 0 {
			return q.TimestampMS, nil
		}
	}
	return 0, sdk.Errorf(sdk.KindFatal, "resolve "+q.Stream.String(), "%s (%d ms) is not a position", q.At, q.TimestampMS)
}

// offsetsOrEnds is listOffsets, with the end of each partition that has nothing
// at or after its timestamp. The ends are asked for first, or a record that
// arrives between the two questions would be left out.
func (r *reader) offsetsOrEnds(ctx context.Context, at map[partition]int64) (_ map[partition]answer, err error) {
	timed := make(map[partition]int64)
	for p, timestamp := range at {
		if timestamp >= 0 {
			timed[p] = atLatest
		}
	}
	var ends map[partition]answer
	if len(timed) > 0 {
		if ends, err = listOffsets(ctx, r.client, timed); err != nil {
			return nil, err
		}
	}
	answers, err := listOffsets(ctx, r.client, at)
	for p, end := range ends {
		if a := answers[p]; a.err == nil && a.position < 0 {
			answers[p] = end
		}
	}
	return answers, err
}

// raiseToLogStart mends ends that cannot be read. The last stable offset stays where it
// is when a deletion reaches into an open transaction.
func (r *reader) raiseToLogStart(ctx context.Context, at map[partition]int64, answers map[partition]answer) {
	ask := make(map[partition]int64)
	for p, a := range answers {
		if at[p] != atEarliest && a.err == nil && a.position >= 0 {
			ask[p] = atEarliest
		}
	}
	if len(ask) == 0 {
		return
	}
	starts, _ := listOffsets(ctx, r.client, ask) // without an answer, the fetch reports a gap
	for p, start := range starts {
		if start.err == nil && start.position > answers[p].position {
			answers[p] = start
		}
	}
}

// resolved leaves out what may be known later, such as a partition without a leader. If that
// is everything, it says why.
func (r *reader) resolved(queries []sdk.Query, answers map[partition]answer) (list []sdk.Resolved, why error) {
	for _, q := range queries {
		switch at, err := r.positionOf(q.Stream, answers); {
		case err == nil:
			list = append(list, sdk.Resolved{Stream: q.Stream, Position: at})
		case sdk.KindOf(err) != sdk.KindRetryable:
			return nil, err
		default:
			why = cmp.Or(why, err)
		}
	}
	if len(list) == 0 {
		return nil, why
	}
	return list, nil
}

func (r *reader) positionOf(s sdk.Stream, answers map[partition]answer) (int64, error) {
	p, op := partition{s.Topic, s.Partition}, "resolve "+s.String()
	id, _, _, ok := r.cluster.identify(p)
	if !ok { // deleted, or the broker that was asked has not heard of it yet
		return 0, sdk.Errorf(sdk.KindRetryable, op, "the brokers do not know the topic at the moment")
	}
	if id != s {
		return 0, sdk.Errorf(sdk.KindRetryable, op, "the brokers have another topic of that name")
	}
	a := answers[p]
	if fatal := r.judgeAnswer(p, a.err); fatal != nil {
		return 0, fatal
	}
	if a.err != nil || a.position < 0 {
		return 0, sdk.Errorf(sdk.KindRetryable, op, "the broker gave no position: %w", a.err)
	}
	return a.position, nil
}

// judgeAnswer keeps the host from asking for ever for a position that is refused.
func (r *reader) judgeAnswer(p partition, err error) (fatal error) {
	asking := attempt{subject: subject{"position", p}, op: "list offsets of " + p.String()}
	if err == nil || ruleFor(err).patience == forever {
		r.waits.end(asking.subject)
		return nil
	}
	return r.failed(asking, err)
}
