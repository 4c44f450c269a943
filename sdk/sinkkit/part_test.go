package sinkkit

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// The model decides position by position.
func TestTakeAgreesWithAModel(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		var positions []int64
		var wantRows []int
		var missing, wantHeld coverage.Set
		ranges, absent := []sdk.RowRange{}, false
		kinds := rapid.SliceOf(rapid.SampledFrom([]string{"taken", "no record", "left out"})).Draw(rt, "kinds")
		for p, kind := range kinds {
			row, at := len(positions), coverage.Interval{From: int64(p), Next: int64(p) + 1}
			if kind != "no record" {
				positions = append(positions, at.From)
			}
			if n := len(ranges); kind == "taken" && n > 0 && ranges[n-1].To == row {
				ranges[n-1].To++
			} else if kind == "taken" {
				ranges = append(ranges, sdk.RowRange{From: row, To: row + 1})
			}
			if rapid.Bool().Draw(rt, "held") {
				continue
			}
			missing.AddHeld(at)
			if absent = absent || kind == "left out"; kind != "left out" {
				wantHeld.AddHeld(at)
			}
			if kind == "taken" {
				wantRows = append(wantRows, row)
			}
		}
		b := frameBatch(t, positions, nil, sdk.Span{Stream: streamX, Next: int64(len(kinds))})
		b.Rows = ranges
		for _, role := range []sdk.Role{sdk.RoleGating, sdk.RoleSecondary} {
			parts, err := Split(sdk.Session{Role: role}, b)
			must(t, err)
			rows, held, err := parts[0].Take(missing.Held())
			if (err != nil) != (absent && role == sdk.RoleGating) {
				rt.Fatalf("role %d: %v", role, err)
			}
			if err == nil && !(slices.Equal(slices.Collect(Rows(rows)), wantRows) && slices.Equal(held, wantHeld.Held())) {
				rt.Fatalf("rows %v and held %v, want %v and %v", rows, held, wantRows, wantHeld.Held())
			}
		}
	})
}

func TestEpochFitsRole(t *testing.T) {
	for _, c := range []struct {
		role  sdk.Role
		epoch uint64
		retry bool
		want  string
	}{
		{sdk.RoleUnstated, 0, false, "gates: false"}, {sdk.RoleUnstated, 1, false, "gates: true"},
		{sdk.RoleGating, 0, false, "has no epoch"}, {sdk.RoleGating, 1, false, "gates: true"},
		{sdk.RoleSecondary, 0, false, "gates: false"}, {sdk.RoleSecondary, 1, false, "has an epoch"},
		{sdk.RoleGating, 0, true, "gates: false"},
	} {
		b := &sdk.Batch{Spans: []sdk.Span{{Epoch: sdk.Epoch{Number: c.epoch}}}, Typed: &sdk.Typed{Retry: c.retry}}
		parts, err := Split(sdk.Session{Role: c.role}, b, EpochFitsRole)
		got := fmt.Sprint(err)
		if err == nil {
			got = fmt.Sprint("gates: ", parts[0].Gates)
		}
		if !strings.Contains(got, c.want) {
			t.Errorf("%+v: %s", c, got)
		}
	}
}

func TestRefusals(t *testing.T) {
	b := sized(t, 1, 5, 0)
	b.Typed.Refused = []sdk.Refusal{{Row: 0}, {Row: 1}, {Row: 3}}
	if got := Refusals(b, sdk.RowRange{From: 1, To: 3}); !slices.Equal(got, []sdk.Refusal{{Row: 1}}) {
		t.Errorf("refusals of rows 1 and 2: %v", got)
	}
	for _, row := range []int{1, 5} {
		b.Typed.Refused[2].Row = row
		if _, err := Split(sdk.Session{}, b); sdk.KindOf(err) != sdk.KindFatal {
			t.Errorf("a last refusal of row %d: %v", row, err)
		}
	}
}
