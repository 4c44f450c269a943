package typed

import (
	"cmp"
	"slices"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/frame"
)

// Outcome is what became of a record. Each has exactly one.
type Outcome string

const (
	Clean    Outcome = "clean"
	Refused  Outcome = "refused"
	Filtered Outcome = "filtered"
)

// Tally is what records are counted by. Reason and Rule are those of a refusal.
type Tally struct {
	Contract string
	Outcome  Outcome
	Reason   sdk.RefusalReason
	Rule     string
}

// run is neighbouring records with the same tally.
type run struct {
	Tally
	records int64
	last    int64 // the position of the last one
}

// noteFates fills in the runs of the pieces that were converted together.
func noteFates(pieces []piece, v frame.View, refused []sdk.Refusal, fate func(int) (string, Outcome)) {
	n := 0
	for i := range pieces {
		for _, r := range pieces[i].rows {
			for row := r.From; row < r.To; row, n = row+1, n+1 {
				var t Tally
				if t.Contract, t.Outcome = fate(n); t.Outcome == Refused {
					t.Reason, t.Rule, refused = refused[0].Reason, refused[0].Rule, refused[1:]
				}
				pieces[i].extend(t, v.Position(row))
			}
		}
	}
}

func (p *piece) extend(t Tally, position int64) {
	if n := len(p.runs); n == 0 || p.runs[n-1].Tally != t {
		p.runs = append(p.runs, run{Tally: t})
	}
	r := &p.runs[len(p.runs)-1]
	r.records, r.last = r.records+1, position
}

// refuseBySink gives the records that o names the outcome refused instead of theirs.
func refuseBySink(runs []run, o sdk.Outcome) []run {
	ascending := len(runs)
	for _, position := range refusedIn(o) {
		i, _ := slices.BinarySearchFunc(runs[:ascending], position, func(r run, p int64) int { return cmp.Compare(r.last, p) })
		if i < ascending && runs[i].records > 0 {
			runs[i].records--
			runs = append(runs, run{Tally{Contract: runs[i].Contract, Outcome: Refused, Reason: sdk.RefusedBySink}, 1, position})
		}
	}
	return runs
}

// refusedIn names each position once, although a record may have several rows.
func refusedIn(o sdk.Outcome) []int64 {
	positions := slices.Clone(o.Kept)
	for _, r := range o.Rejected {
		positions = append(positions, r.Position)
	}
	slices.Sort(positions)
	return slices.Compact(positions)
}
