package typedtable

import (
	"context"
	"sync"
)

// examined has the tables that any connection of a session has opened. Opening one takes
// dozens of round trips, under a lock that all hosts share. The others need not repeat
// that, because each transaction checks that its tables are still as described.
type examined struct {
	opening sync.Mutex
	targets sync.Map // of place to *target, which nobody changes
}

// place has the table too: each connection finds its schema in the search path.
type place struct {
	route
	table string
}

// Sharing returns a Config like c whose writers examine each table once between them.
func (c Config) Sharing() *Config {
	c.examined = &examined{}
	return &c
}

// at calls open unless another writer's call has succeeded.
func (e *examined) at(p place, open func() (*target, error)) (*target, error) {
	if t, ok := e.targets.Load(p); ok {
		return t.(*target), nil
	}
	e.opening.Lock()
	defer e.opening.Unlock()
	if t, ok := e.targets.Load(p); ok {
		return t.(*target), nil
	}
	t, err := open()
	if err == nil {
		e.targets.Store(p, t)
	}
	return t, err
}

// obtain returns t opened, or a target of the same table that is open already.
func (w *Writer) obtain(ctx context.Context, r route, t *target) (*target, error) {
	known, err := w.cfg.examined.at(place{r, t.name}, func() (*target, error) { return w.openAlone(ctx, r, t) })
	if own := w.targets[t.name]; own != nil || err != nil {
		return own, err
	}
	return w.adopt(ctx, *known)
}

// adopt waits for locks on the table, as the transaction that needs it would.
func (w *Writer) adopt(ctx context.Context, t target) (*target, error) {
	if err := w.prepare(ctx, &t); err != nil {
		return nil, err
	}
	w.targets[t.name] = &t
	return &t, nil
}
