package trail

import (
	"context"
	"slices"

	"github.com/twg-io/twg/sdk"
)

// Table is a typed sink that gets the clean rows.
type Table struct {
	// Held is what it has given an outcome to, of these streams at least.
	Held func(context.Context, []sdk.Stream) (Coverage, error)
	// Refused lists the refused records that it keeps. nil: it keeps none.
	Refused func(context.Context, func(*sdk.RefusedRecord) error) error
}

// Reconciler finds what raw and the contracts cannot tell a trail: the rows that a
// table itself has refused, and the refusals that a retry has resolved. It goes by what
// the sinks hold, so an interrupted run is completed by the next.
type Reconciler struct {
	Trail  Trail
	Tables []Table
	// Cases are the trail's, and get the differences too.
	Cases Cases
	// Judged reports that the trail had passed a position before Cases were read, and so
	// will not record the contracts' refusal of it by itself.
	Judged func(sdk.Stream, int64) bool
}

// Run calls add for each entry that the trail lacks. An entry is valid until add returns.
//
// Coverage is read before the lists: a record that a table held then and does not list
// afterwards is not refused, while one that it had yet to get may be.
func (r *Reconciler) Run(ctx context.Context, add func(Entry) error) (err error) {
	held, kept := make([]Coverage, len(r.Tables)), map[[16]byte]bool{}
	for i, t := range r.Tables {
		if held[i], err = t.Held(ctx, r.Cases.Streams()); err == nil && t.Refused != nil {
			err = t.Refused(ctx, func(x *sdk.RefusedRecord) error { kept[x.ID] = true; return r.noteKept(x, add) })
		}
		if err != nil {
			return err
		}
	}
	return r.resolve(held, kept, add)
}

func (r *Reconciler) noteKept(x *sdk.RefusedRecord, add func(Entry) error) error {
	if c, known := r.Cases[x.ID]; known && !c.Resolved {
		return nil
	}
	e := Entry{Event: Refused, RefusedRecord: *x}
	if r.Cases.Note(&e); !r.Judged(x.Stream, x.Record.Position) {
		return nil
	}
	if r.Trail.Audit {
		e.dropContent()
	}
	return add(e)
}

func (r *Reconciler) resolve(held []Coverage, kept map[[16]byte]bool, add func(Entry) error) error {
	for id, c := range r.Cases {
		lacks := func(h Coverage) bool { return !h.Has(c.Cause.Value().Stream, c.Position) }
		if c.Resolved || c.Held || kept[id] || len(held) == 0 || slices.ContainsFunc(held, lacks) {
			continue
		}
		e := c.resolution(id)
		r.Cases.Note(&e)
		if err := add(e); err != nil {
			return err
		}
	}
	return nil
}
