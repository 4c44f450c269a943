package plugins

import (
	"context"
	"errors"

	"github.com/twg-io/twg/sdk"
)

// Source is the plugin as a source. Open waits for a process that runs. Its
// Reader is an sdk.CreditGranter and an sdk.Drainer.
func (s *Supervisor) Source() sdk.Source { return supervisedSource{supervised{s}} }

type supervisedSource struct{ supervised }

func (p supervisedSource) Open(ctx context.Context, ev sdk.Events) (sdk.Reader, error) {
	proc, err := p.s.awaitProcess(ctx)
	if err != nil {
		return nil, err
	}
	r, err := proc.Source().Open(ctx, explainingEvents{ev, p.supervised, proc})
	if err != nil {
		return nil, p.sessionFailed(proc, err)
	}
	return supervisedReader{r, r.(sdk.CreditGranter), p.supervised, proc}, nil
}

// explainingEvents tell why the process failed, not only that its stream did.
type explainingEvents struct {
	sdk.Events
	p    supervised
	proc *Process
}

func (e explainingEvents) Recall(ctx context.Context, suffixes []string) ([]sdk.Recalled, error) {
	return sdk.Recall(ctx, e.Events, suffixes)
}

func (e explainingEvents) Withdrawn(streams []sdk.Stream) { sdk.Withdraw(e.Events, streams) }

func (e explainingEvents) Fail(err error) { e.Events.Fail(e.p.sessionBroke(e.proc, err)) }

type supervisedReader struct {
	sdk.Reader
	sdk.CreditGranter
	p    supervised
	proc *Process
}

func (r supervisedReader) Resolve(ctx context.Context, queries []sdk.Query) ([]sdk.Resolved, error) {
	resolved, err := r.Reader.Resolve(ctx, queries)
	return resolved, r.proc.explainCall(ctx, err)
}

func (r supervisedReader) Start(ctx context.Context, starts []sdk.Start) error {
	return r.proc.explainCall(ctx, r.Reader.Start(ctx, starts))
}

// Commit explains once, since that may wait: a broken call gives all marks the same error.
func (r supervisedReader) Commit(ctx context.Context, marks []sdk.Mark) []error {
	errs := r.Reader.Commit(ctx, marks)
	if len(errs) == 0 {
		return errs
	}
	first, explained := errs[0], r.proc.explainCall(ctx, errs[0])
	for i, err := range errs {
		if errors.Is(err, first) {
			errs[i] = explained
		}
	}
	return errs
}

func (r supervisedReader) Drop(ctx context.Context, runs []uint64) error {
	return r.proc.explainCall(ctx, r.Reader.Drop(ctx, runs))
}

func (r supervisedReader) Drain(ctx context.Context) error {
	return r.proc.explainCall(ctx, r.Reader.(sdk.Drainer).Drain(ctx))
}

// Close also kills the process if the source did not stop cleanly.
func (r supervisedReader) Close(ctx context.Context) error {
	if err := r.Reader.Close(ctx); err != nil {
		return r.p.sessionFailed(r.proc, err)
	}
	return nil
}
