package source

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
)

// A restore breaks all connections, so a run's last landmark is looked at once for each new one.
// That follows an answer which accepts the run's position: before, the log might not have reached the landmark yet.

const inspectionTries = 3

// link is a broker, and how often it has been connected to.
type link struct {
	broker int32
	dials  int64
}

// dials counts the connections to each broker.
type dials struct{ byBroker sync.Map }

func (d *dials) to(broker int32) *atomic.Int64 {
	n, _ := d.byBroker.LoadOrStore(broker, new(atomic.Int64))
	return n.(*atomic.Int64)
}

// inspected belongs to whoever holds the run.
type inspected struct {
	over     link
	failures int
	// givenUp is not looked at again: that may be what breaks the connection.
	givenUp *landmark
}

// inspection looks at landmarks for the runs of one response.
type inspection struct {
	*reader
	over    link
	version int16
	runs    []*run

	local     map[partition]answer
	silence   error // spares the other runs a wait each
	succeeded bool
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
	case err != nil && (ctx.Err() != nil || in.triesAgain(x, m, err)):
		return part{}, true
	}
	x.inspected.over, x.inspected.failures = in.over, 0
	return part{}, false
}

func (in *inspection) lookAtLast(ctx context.Context, x *run, logStart int64) (m landmark, seen sighting, err error) {
	all := x.landmarksBelow(x.next)
	if len(all) == 0 {
		return m, noRecord, nil
	}
	switch m = all[len(all)-1]; {
	case m.position < logStart, x.inspected.givenUp != nil && *x.inspected.givenUp == m, in.isRemote(ctx, x, m):
		return m, noRecord, nil
	case in.silence != nil:
		return m, noRecord, in.silence
	}
	if seen, err = in.lookAt(ctx, x, m); errors.Is(err, errNoAnswer) {
		in.silence = err
	}
	in.succeeded = in.succeeded || err == nil
	return m, seen, err
}

// triesAgain does not count a try as long as a quota lets other runs' through.
func (in *inspection) triesAgain(x *run, m landmark, err error) bool {
	if !in.succeeded || !errors.Is(err, errThrottled) {
		x.inspected.failures++
	}
	if x.inspected.failures < inspectionTries {
		in.table.retryLater(x, fetchBackoff)
		return true
	}
	x.inspected.givenUp = &m
	in.warn("an earlier record cannot be fetched, so a restore of the brokers could go unnoticed", "", "partition", x.partition().String(), "position", m.position, "error", err)
	return false
}

// firstFetchWithTiers is the Fetch version that came with atEarliestLocal.
const firstFetchWithTiers = 14

// isRemote reports whether m is only in tiered storage, which is too slow to ask for each partition.
func (in *inspection) isRemote(ctx context.Context, x *run, m landmark) bool {
	if in.local == nil && in.version >= firstFetchWithTiers {
		in.local = in.localStarts(ctx)
	}
	first := in.local[x.partition()]
	return first.err == nil && m.position < first.position
}

func (in *inspection) localStarts(ctx context.Context) map[partition]answer {
	ctx, cancel := context.WithTimeout(ctx, metadataAttempt)
	defer cancel()
	at := map[partition]int64{}
	for _, x := range in.runs {
		at[x.partition()] = atEarliestLocal
	}
	starts, err := listOffsets(ctx, in.client, at)
	if err != nil {
		return map[partition]answer{}
	}
	return starts
}
