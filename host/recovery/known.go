package recovery

import (
	"context"
	"fmt"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// Known is the store's state for one stream and lane. It need not be a consistent
// snapshot: the store rejects overlapping windows, and a worker rereads the state
// after claiming one.
type Known struct {
	Stream   sdk.Stream
	Raw      *coverage.Set
	Lane     *coverage.Set
	SetAside []coverage.Interval
	// ToRetry is the part of SetAside to retry. Nil means all of it.
	ToRetry *coverage.Set
	Floors  sdk.Floors
	// Windows are the stream's incomplete windows.
	Windows []sdk.RecoveryWindow
}

// pageStreams is how many streams are asked for at a time where all must be read.
const pageStreams = 4096

// Read returns a lane's state for the given streams. If streams is nil, those are the
// streams of which the lane lacks something or has a window, and maybe others.
func Read(ctx context.Context, store sdk.RecoveryStore, lane string, streams []sdk.Stream) ([]Known, error) {
	// Windows come first: one that is completed meanwhile still looks taken.
	windows, err := store.Windows(ctx, lane)
	if err != nil {
		return nil, fmt.Errorf("read windows: %w", err)
	}
	if streams == nil {
		if streams, err = unfinished(ctx, store, lane, windows); err != nil {
			return nil, err
		}
	}
	if len(streams) == 0 {
		return nil, nil
	}
	out, index, err := readCoverage(ctx, store, lane, streams)
	if err != nil {
		return nil, err
	}
	for _, w := range windows {
		if i, ok := index[w.Stream]; ok {
			out[i].Windows = append(out[i].Windows, w)
		}
	}
	return out, nil
}

// unfinished returns the streams that a lane may lack something of, and those of its windows.
func unfinished(ctx context.Context, store sdk.RecoveryStore, lane string, windows []sdk.RecoveryWindow) ([]sdk.Stream, error) {
	streams, _, err := sdk.ListStreams(ctx, store, sdk.StreamQuery{Lacking: lane})
	if err != nil {
		return nil, fmt.Errorf("list streams: %w", err)
	}
	listed := map[sdk.Stream]bool{}
	for _, s := range streams {
		listed[s] = true
	}
	for _, w := range windows {
		if !listed[w.Stream] {
			streams, listed[w.Stream] = append(streams, w.Stream), true
		}
	}
	return streams, nil
}

// readCoverageOf reads the streams of windows, which all differ, in their order.
func (r *Worker) readCoverageOf(ctx context.Context, ws ...sdk.RecoveryWindow) ([]Known, error) {
	streams := make([]sdk.Stream, len(ws))
	for i, w := range ws {
		streams[i] = w.Stream
	}
	known, _, err := readCoverage(ctx, r.cfg.Store, r.cfg.Lane, streams)
	return known, err
}

// readCoverage is Read without windows, of which there may be thousands.
func readCoverage(ctx context.Context, store sdk.RecoveryStore, lane string, streams []sdk.Stream) ([]Known, map[sdk.Stream]int, error) {
	out := make([]Known, len(streams))
	index := make(map[sdk.Stream]int, len(streams))
	for i, s := range streams {
		out[i] = Known{Stream: s, Raw: &coverage.Set{}, Lane: &coverage.Set{}, Floors: sdk.Floors{Stream: s}}
		index[s] = i
	}
	// The lane is read before raw, and the floor first of all: what is read
	// later can only have more, so nothing looks missing that raw never held.
	floors, err := store.Floors(ctx, lane, streams)
	if err != nil {
		return nil, nil, fmt.Errorf("read floors: %w", err)
	}
	for _, f := range floors {
		if i, ok := index[f.Stream]; ok {
			out[i].Floors = f
		}
	}
	if err := readLane(ctx, store, lane, streams, out, index); err != nil {
		return nil, nil, err
	}
	raw, err := store.Coverage(ctx, sdk.LaneRaw, streams)
	if err != nil {
		return nil, nil, fmt.Errorf("read raw's coverage: %w", err)
	}
	for _, c := range raw {
		if i, ok := index[c.Stream]; ok && c.Set != nil {
			out[i].Raw = c.Set
		}
	}
	return out, index, nil
}

func readLane(ctx context.Context, store sdk.RecoveryStore, lane string, streams []sdk.Stream, out []Known, index map[sdk.Stream]int) error {
	covs, err := store.Coverage(ctx, lane, streams)
	if err != nil {
		return fmt.Errorf("read coverage of lane %s: %w", lane, err)
	}
	for _, c := range covs {
		if i, ok := index[c.Stream]; ok && c.Set != nil {
			out[i].Lane, out[i].SetAside = c.Set, c.SetAside
		}
	}
	return nil
}
