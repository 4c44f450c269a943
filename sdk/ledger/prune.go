package ledger

import (
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// DeleteFunc deletes a stream's rows below p.Below, or in a dry run only counts
// them. It may stop early, as at the first row that p.OlderThan keeps, and
// returns the position that it reached.
type DeleteFunc func(p sdk.Prune) (floor, rows int64, err error)

// Prune has del delete the beginning of each stream, never beyond raw's first
// hole. Unless this is a dry run, what was held there becomes void.
func (tx *Tx) Prune(prunes []sdk.Prune, dryRun bool, del DeleteFunc) (out []sdk.Pruned, _ error) {
	for _, p := range prunes {
		raw := tx.Raw(p.Stream)
		pruned, err := raw.prune(p, del)
		if err != nil {
			return nil, err
		}
		if !dryRun {
			tx.add(raw.Pruning(pruned.RawFloor))
		}
		out = append(out, pruned)
	}
	return out, nil
}

func (a *Account) prune(p sdk.Prune, del DeleteFunc) (sdk.Pruned, error) {
	if p.Below = min(p.Below, a.Set.FirstHole()); p.Below <= a.Floor {
		return sdk.Pruned{Stream: p.Stream, RawFloor: a.Floor}, nil
	}
	floor, rows, err := del(p)
	if err == nil && floor > p.Below {
		err = sdk.Errorf(sdk.KindFatal, "", "the sink pruned %s up to %d, and was to stop at %d", p.Stream, floor, p.Below)
	}
	return sdk.Pruned{Stream: p.Stream, RawFloor: max(a.Floor, floor), Rows: rows}, err
}

// Pruning returns the delta that raises the floor of an account of raw.
func (a *Account) Pruning(floor int64) Delta {
	d := Delta{Key: a.Key, Lost: a.Set.HeldWithin(coverage.Interval{Next: floor})}
	for _, i := range d.Lost {
		d.Void = append(d.Void, coverage.Void{Interval: i, Reason: coverage.Pruned})
	}
	if floor > a.Floor {
		d.Floor = floor
	}
	return d
}
