package source

import (
	"context"
	"errors"
	"time"
)

// A restore breaks all connections, so a run's last landmark is looked at once for each new one,
// and after each failed fetch if its topic has no id.
// That follows an answer which accepts the run's position: before, the log might not have reached the landmark yet.

const (
	inspectionTries = 3
	// inspectionRest follows the last try, which may be what has broken the connection.
	inspectionRest = time.Minute
)

// inspected belongs to whoever holds the run.
type inspected struct {
	over      link
	failures  int
	restUntil time.Time
}

// inspection looks at landmarks for the runs of one response.
type inspection struct {
	*reader
	over    link
	version int16
	runs    []*run

	doubtful map[partition]sought // nil until a run needs it
	silence  error                // spares the other runs a wait each
	givenUp  []partition
	cause    error // of the last of those
}

// objects reports whether the answer for x must be dropped, and returns the gap if there is one.
func (in *inspection) objects(ctx context.Context, x *run, logStart int64) (_ part, objects bool) {
	if x.inspected.over == in.over {
		return part{}, false
	}
	m, seen, err := in.lookAtLast(ctx, x, logStart)
	switch {
	case x.fromFollower() && (err != nil || seen == otherRecord):
		in.backToLeader(x)
		return part{}, true
	case seen == otherRecord:
		gap, _ := in.forked(ctx, x, m)
		return gap, true
	case err != nil && (ctx.Err() != nil || in.triesAgain(x, err)):
		return part{}, true
	}
	x.inspected.over, x.inspected.failures = in.over, 0
	return part{}, false
}

func (in *inspection) lookAtLast(ctx context.Context, x *run, logStart int64) (landmark, sighting, error) {
	if in.doubtful == nil {
		in.doubtful = in.worthFetching(ctx)
	}
	s, doubtful := in.doubtful[x.partition()]
	switch {
	case !doubtful, s.position < logStart, in.table.now().Before(x.inspected.restUntil):
		return s.landmark, noRecord, nil
	case in.silence != nil:
		return s.landmark, noRecord, in.silence
	}
	seen, err := in.lookAt(ctx, x, s.landmark)
	if errors.Is(err, errNoAnswer) {
		in.silence = err
	}
	return s.landmark, seen, err
}

// triesAgain does not under a quota, which has been waited for already.
func (in *inspection) triesAgain(x *run, err error) bool {
	if !errors.Is(err, errThrottled) {
		if x.inspected.failures++; x.inspected.failures < inspectionTries {
			in.table.retryLater(x, fetchBackoff)
			return true
		}
		x.inspected.restUntil = in.table.now().Add(inspectionRest)
	}
	in.givenUp, in.cause = append(in.givenUp, x.partition()), err
	return false
}

func (in *inspection) warnOfGivenUp() {
	if n := len(in.givenUp); n > 0 {
		last := in.givenUp[n-1].String()
		in.warn("an earlier record cannot be fetched, so a restore of the brokers could go unnoticed", last, "partitions", n, "such_as", last, "error", in.cause)
	}
}
