package main

import (
	"context"
	"crypto/rand"
	"errors"
	"log/slog"
	"slices"
	"testing"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
	"github.com/twg-io/twg/sdk/ledger"
)

// orphanage is a store that notes whose streams were taken over.
type orphanage struct {
	*ledger.Memory
	acquired []sdk.Stream
	held     error // by a host that lives
}

func (o *orphanage) ClaimWindow(context.Context, sdk.WindowClaim) (*sdk.RecoveryWindow, error) {
	return nil, o.held
}

func (o *orphanage) Acquire(ctx context.Context, owner string, streams []sdk.Stream) ([]sdk.Acquired, error) {
	o.acquired = append(o.acquired, streams...)
	return o.Memory.Acquire(ctx, owner, streams)
}

var deadHostsEpoch = sdk.Epoch{Number: 7}

// leave adds a stream whose host has died.
func (o *orphanage) leave(s sdk.Stream, inLake, liveFloor int64, inRaw ...coverage.Interval) {
	o.Apply(ledger.Change{Deltas: []ledger.Delta{
		{Key: ledger.RawKey(s), Held: inRaw, Epoch: deadHostsEpoch, Owner: "the host that died"},
		{Key: ledger.Key{Lane: "lake", Stream: s}, Held: []coverage.Interval{{Next: inLake}}, Floor: liveFloor},
	}})
}

// recover --orphans takes over streams of which something lies above the live
// floor, and no others: of those the owner, if there is one, is left alone. The
// floor rises to raw's first hole, under the new epoch.
func TestAdoptTakesOnlyWhatNobodyDelivers(t *testing.T) {
	left, whole, recovered := numbersStream, sdk.Stream{Topic: "whole"}, sdk.Stream{Topic: "recovered"}
	o := &orphanage{Memory: ledger.NewMemory(ledger.Env{Random: rand.Read})}
	o.leave(left, 5, 20, coverage.Interval{Next: 40}, coverage.Interval{From: 50, Next: 60})
	o.leave(whole, 10, 3, coverage.Interval{Next: 10})
	o.leave(recovered, 5, 10, coverage.Interval{Next: 10})
	r := workerRecoverer{recoverParts{lane: "lake", owner: "me", store: o, log: slog.New(slog.DiscardHandler)}}
	req := recoverRequest{streams: func(sdk.Stream) bool { return true }}
	o.held = errors.New("another host recovers")
	if s, err := r.standing(t.Context(), req); err != nil || r.adopt(t.Context(), s) == nil || len(o.acquired) > 0 {
		t.Fatalf("taken over from a host that lives: %v (%v)", o.acquired, err)
	}
	o.held = nil
	for range 2 { // a second time there is nothing to take over
		s, err := r.standing(t.Context(), req)
		if err == nil {
			err = r.adopt(t.Context(), s)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	if !slices.Equal(o.acquired, []sdk.Stream{left}) {
		t.Errorf("taken over: %v, want %s once", o.acquired, left)
	}
	if f, _ := o.Floors(t.Context(), "lake", []sdk.Stream{left, whole, recovered}); f[0].Live != 40 || f[1].Live != 3 || f[2].Live != 10 {
		t.Errorf("live floors %v, want raw's first hole 40 for %s and no change else", f, left)
	}
	if err := o.Record(t.Context(), sdk.LaneRaw, []sdk.CoverageRecord{{Stream: left, Epoch: deadHostsEpoch}}); sdk.KindOf(err) != sdk.KindFenced {
		t.Error("who had the stream is not fenced")
	}
}
