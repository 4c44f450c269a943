package lockstep

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/twg-io/twg/sdk"
)

func (p *pair) must(err error) {
	p.t.Helper()
	if err != nil {
		p.t.Fatal(err)
	}
}

func (p *pair) equal(what string, got, want any) {
	p.t.Helper()
	if g, w := fmt.Sprintf("%+v", got), fmt.Sprintf("%+v", want); g != w {
		p.t.Fatalf("%s:\n store  %s\n ledger %s", what, g, w)
	}
}

// both makes a call at the subject, then at the model. They must fail alike.
func both[T any](p *pair, what string, call func(sdk.RecoveryStore) (T, error)) (got, want T) {
	p.t.Helper()
	got, err := call(p.Store)
	want, wantErr := call(p.model)
	if sdk.KindOf(err) != sdk.KindOf(wantErr) {
		p.t.Fatalf("%s:\n store  %v\n ledger %v", what, err, wantErr)
	}
	return got, want
}

// same also wants the same answer.
func (p *pair) same(what string, call func(sdk.RecoveryStore) (any, error)) {
	p.t.Helper()
	got, want := both(p, what, call)
	p.equal(what, got, want)
}

func (p *pair) compareAll() {
	for _, lane := range append(p.lanes, sdk.LaneRaw) {
		p.compareCoverage(lane)
		p.compareFloors(lane)
		p.compareWindows(lane)
	}
	for _, lane := range p.lanes {
		p.compareLacking(lane)
	}
	p.compareCursors()
	p.same("streams", func(s sdk.RecoveryStore) (any, error) {
		all, err := s.Streams(p.t.Context())
		return []bool{slices.Contains(all, p.streams[0]), slices.Contains(all, p.streams[1])}, err
	})
}

func (p *pair) compareCoverage(lane string) {
	p.same("coverage of lane "+lane, func(s sdk.RecoveryStore) (any, error) {
		var text []string
		all, err := s.Coverage(p.t.Context(), lane, p.streams)
		for _, c := range all {
			text = append(text, fmt.Sprint(c.Stream, " held ", c.Set.Held(), " void ", c.Set.Voids(), " aside ", c.SetAside))
		}
		return text, err
	})
}

func (p *pair) compareFloors(lane string) {
	p.same("floors of lane "+lane, func(s sdk.RecoveryStore) (any, error) { return s.Floors(p.t.Context(), lane, p.streams) })
}

func (p *pair) compareCursors() {
	streams := append(p.streams, p.streams[0])
	p.same("cursors", func(s sdk.RecoveryStore) (any, error) { return s.Cursors(p.t.Context(), streams) })
}

func (p *pair) compareWindows(lane string) {
	p.sameWindows("windows", func(s sdk.RecoveryStore) ([]sdk.RecoveryWindow, error) { return s.Windows(p.t.Context(), lane) })
}

// sameWindows compares all but the numbering, and returns the model's answer.
func (p *pair) sameWindows(what string, call func(sdk.RecoveryStore) ([]sdk.RecoveryWindow, error)) []sdk.RecoveryWindow {
	got, want := both(p, what, call)
	for i := range min(len(got), len(want)) {
		if p.ids[want[i].ID] == 0 && !slices.Contains(slices.Collect(maps.Values(p.ids)), got[i].ID) {
			p.ids[want[i].ID] = got[i].ID
		}
		if p.ids[want[i].ID] == got[i].ID {
			got[i].ID = want[i].ID
		}
		if got[i].Lease > 0 {
			got[i].Lease = got[i].Lease.Round(30 * time.Minute)
		}
	}
	p.equal(what, got, want)
	return want
}

// idAt translates the model's id of a window for s.
func (p *pair) idAt(s sdk.RecoveryStore, id uint64) uint64 {
	if s == sdk.RecoveryStore(p.model) {
		return id
	}
	return p.ids[id]
}
