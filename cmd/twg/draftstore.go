package main

import (
	"context"

	"github.com/twg-io/twg/sdk"
)

// draftStore shows what a check of the secondaries finds, without storing it.
type draftStore struct {
	sdk.RecoveryStore
	found map[draftKey]sdk.CoverageRecord
}

type draftKey struct {
	lane   string
	stream sdk.Stream
}

func draftOf(store sdk.RecoveryStore) sdk.RecoveryStore {
	return draftStore{store, map[draftKey]sdk.CoverageRecord{}}
}

func (d draftStore) Record(_ context.Context, lane string, records []sdk.CoverageRecord) error {
	for _, r := range records {
		d.found[draftKey{lane, r.Stream}] = r
	}
	return nil
}

func (d draftStore) Coverage(ctx context.Context, lane string, streams []sdk.Stream) ([]sdk.StreamCoverage, error) {
	out, err := d.RecoveryStore.Coverage(ctx, lane, streams)
	for i, c := range out {
		if r, ok := d.found[draftKey{lane, c.Stream}]; ok && c.Set != nil {
			out[i].Set = c.Set.Without(r.Lost)
			for _, held := range r.Held {
				out[i].Set.AddHeld(held)
			}
		}
	}
	return out, err
}
