package typedtable

import (
	"context"
	"slices"

	"github.com/twg-io/twg/plugins/postgres/pgstore"
	"github.com/twg-io/twg/sdk"
)

// register enters a route's tables in the store, unless that would mix up the rows
// or the positions of two writers.
func (w *Writer) register(ctx context.Context, r route) error {
	p := w.cfg.Pattern
	use := pgstore.Use{Target: p.String(), Topic: r.topic, Contract: r.contract, Schema: p.Schema, Tables: p.names(r)}
	others, err := w.store.UsesNear(ctx, w.conn, use)
	if err != nil {
		return err
	}
	for _, other := range others {
		if err := w.checkNames(use, other); err != nil {
			return err
		}
	}
	if err := w.checkPositions(use, others); err != nil {
		return err
	}
	return w.store.AddUse(ctx, w.conn, use)
}

func (w *Writer) checkNames(use, other pgstore.Use) error {
	ours, theirs := route{use.Topic, use.Contract}, route{other.Topic, other.Contract}
	shared := slices.IndexFunc(use.Tables, func(name string) bool { return slices.Contains(other.Tables, name) })
	switch {
	case shared < 0:
	case use.Tables[0] != other.Tables[0],
		use.Target == other.Target && w.cfg.contract(other.Contract) != nil && w.cfg.apart(ours, theirs):
		return sdk.Errorf(sdk.KindFatal, "", "%w. If the first is no longer in use, run: %s", collision(use.Tables[shared], theirs, ours), w.store.ForgetSQL(other))
	case use.Target != other.Target && (use.Topic == other.Topic || use.Topic == "" || other.Topic == ""):
		return sdk.Errorf(sdk.KindFatal, "", "what it holds of %s is recorded under table = %q, so rows could be written twice. Restore that setting, or stop all hosts and run: %s",
			theirs, other.Target, w.store.AdoptSQL(other))
	}
	return nil
}

// checkPositions finds another pipeline that may have the same topic, with the same
// pattern: each would skip what the other has written into its own tables.
func (w *Writer) checkPositions(use pgstore.Use, others []pgstore.Use) error {
	others = slices.DeleteFunc(others, func(o pgstore.Use) bool { return o.Target != use.Target || o.Topic != use.Topic })
	known := slices.ContainsFunc(others, func(o pgstore.Use) bool { return o.Contract == use.Contract })
	all := len(others)
	others = slices.DeleteFunc(others, func(o pgstore.Use) bool { return w.cfg.contract(o.Contract) != nil })
	// A shared contract may be a mere catch-all, but it spares a route that comes up in the middle of a run.
	late := len(others) < all && !slices.Contains(w.cfg.routes(), route{use.Topic, use.Contract})
	if known || late || len(others) == 0 || !w.cfg.Pattern.byContract() {
		return nil
	}
	return sdk.Errorf(sdk.KindFatal, "", "the positions under table = %q are those of %s. If that is another pipeline's, give this one its own store_schema. To go on from those positions, run: %s",
		use.Target, route{use.Topic, others[0].Contract}, w.store.ForgetSQL(others[0]))
}
