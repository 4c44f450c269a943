package plugins

import (
	"context"

	"github.com/twg-io/twg/sdk"
)

// Sink is the plugin as a sink. Open waits for a process that runs. With the
// capability offset_store it is an sdk.OffsetStore too, with replayable an
// sdk.Replayer, and with windows an sdk.RecoveryStore.
func (s *Supervisor) Sink() sdk.Sink {
	sink := supervisedSink{supervised{s}}
	store, replay := supervisedStore{s}, supervisedReplay{s}
	switch {
	case s.caps.KeepsWindows():
		return struct {
			supervisedSink
			supervisedRecovery
			supervisedReplay
		}{sink, supervisedRecovery{store}, replay}
	case s.caps.OffsetStore && s.caps.Replayable:
		return struct {
			supervisedSink
			supervisedStore
			supervisedReplay
		}{sink, store, replay}
	case s.caps.OffsetStore:
		return struct {
			supervisedSink
			supervisedStore
		}{sink, store}
	case s.caps.Replayable:
		return struct {
			supervisedSink
			supervisedReplay
		}{sink, replay}
	}
	return sink
}

type supervisedSink struct{ supervised }

func (p supervisedSink) Open(ctx context.Context, ses sdk.Session) (sdk.Writer, error) {
	proc, err := p.s.awaitProcess(ctx)
	if err != nil {
		return nil, err
	}
	fail := ses.Fail
	ses.Fail = func(err error) { fail(p.sessionBroke(proc, err)) }
	w, err := proc.Sink(p.s.caps).Open(ctx, ses)
	if err != nil {
		return nil, p.sessionFailed(proc, err)
	}
	return supervisedWriter{w, w.(sdk.Flusher), p.supervised, proc}, nil
}

// ListRefused forwards to the current process. It requires keeps_refused.
func (p supervisedSink) ListRefused(ctx context.Context, q sdk.RefusedQuery, f func(*sdk.RefusedRecord) error) error {
	proc, err := p.s.awaitProcess(ctx)
	if err != nil {
		return err
	}
	return proc.explain(proc.Sink(p.s.caps).(sdk.RefusedLister).ListRefused(ctx, q, f))
}

// ReadTable forwards to the current process. It requires reads_tables.
func (p supervisedSink) ReadTable(ctx context.Context, q sdk.TableQuery, f func([]string) error) error {
	proc, err := p.s.awaitProcess(ctx)
	if err != nil {
		return err
	}
	return proc.explain(proc.Sink(p.s.caps).(sdk.TableReader).ReadTable(ctx, q, f))
}

// Held forwards to the current process. It requires own_coverage.
func (p supervisedSink) Held(ctx context.Context, streams []sdk.Stream) ([]sdk.StreamCoverage, error) {
	proc, err := p.s.awaitProcess(ctx)
	if err != nil {
		return nil, err
	}
	held, err := proc.Sink(p.s.caps).(sdk.Inventory).Held(ctx, streams)
	return held, proc.explain(err)
}

type supervisedWriter struct {
	sdk.Writer
	sdk.Flusher
	p    supervised
	proc *Process
}

func (w supervisedWriter) Write(ctx context.Context, b *sdk.Batch) error {
	return w.proc.explainCall(ctx, w.Writer.Write(ctx, b))
}

func (w supervisedWriter) Flush(ctx context.Context, seq uint64) error {
	return w.proc.explainCall(ctx, w.Flusher.Flush(ctx, seq))
}

// Close also kills the process if the sink did not stop cleanly.
func (w supervisedWriter) Close(ctx context.Context) error {
	if err := w.Writer.Close(ctx); err != nil {
		return w.p.sessionFailed(w.proc, err)
	}
	return nil
}
