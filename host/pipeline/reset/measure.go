package reset

import (
	"context"
	"errors"
	"fmt"

	"github.com/twg-io/twg/sdk"
)

// Goal is a place that the source finds in each stream.
type Goal struct {
	At          sdk.StartAt
	TimestampMS int64
}

// ErrNoTimes says that the source knows its streams, but refuses to look for a time in them.
var ErrNoTimes = errors.New("the source cannot begin at a time")

// measure asks in ascending order, so the positions stay in order while a stream grows or expires.
func measure(ctx context.Context, r sdk.Reader, offers []Offer, goal Goal) (err error) {
	earliest, latest := Goal{At: sdk.StartEarliest}, Goal{At: sdk.StartLatest}
	found := map[Goal]map[sdk.Stream]int64{}
	for _, g := range []Goal{earliest, goal, latest} {
		if found[g] == nil && err == nil {
			found[g], err = resolve(ctx, r, offers, g)
		}
	}
	for i, o := range offers {
		offers[i] = Offer{o.Assignment, found[earliest][o.Stream], found[goal][o.Stream], found[latest][o.Stream]}
	}
	return err
}

func resolve(ctx context.Context, r sdk.Reader, offers []Offer, g Goal) (map[sdk.Stream]int64, error) {
	var queries []sdk.Query
	for _, o := range offers {
		queries = append(queries, sdk.Query{Stream: o.Stream, At: g.At, TimestampMS: g.TimestampMS})
	}
	got, err := r.Resolve(ctx, queries)
	if g.At == sdk.StartTimestamp && sdk.KindOf(err) == sdk.KindFatal {
		return nil, fmt.Errorf("%w: %w", ErrNoTimes, err)
	}
	positions := map[sdk.Stream]int64{}
	for _, x := range got {
		if x.Position >= 0 {
			positions[x.Stream] = x.Position
		}
	}
	if err == nil && len(positions) != len(offers) {
		err = fmt.Errorf("the source knows the %s position of only %d of %d streams; try again", g.At, len(positions), len(offers))
	}
	return positions, err
}
