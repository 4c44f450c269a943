package pipeline

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/twg-io/twg/plugins/parquet/disk"
	"github.com/twg-io/twg/plugins/parquet/sink"
	"github.com/twg-io/twg/sdk"
)

// simParquet is one host's real Parquet sink, as processes that are killed and
// replaced.
type simParquet struct {
	sdk.Plugin
	h        *simHost
	settings []byte
	proc     *parquetProcess // guarded by the world's lock; nil: none lives
}

type parquetProcess struct {
	*sink.Sink
	dir     *disk.MemDir
	dead    atomic.Bool
	session atomic.Pointer[sdk.Session]
}

var errKilled = errors.New("the process was killed")

// newParquet gives a host a sink that dies with it. The lock is held.
func (h *simHost) newParquet(who string) *simParquet {
	age, rows := h.s.withinLocked(who, 30*time.Second)+10*time.Millisecond, 1+h.s.roll(who, 10*int(h.s.pr.batch))
	h.parquet = &simParquet{Plugin: sink.New(), h: h,
		settings: fmt.Appendf(nil, `{"dir":"mem","max_file_age":%q,"max_file_rows":%d,"compression":"none"}`, age, rows)}
	h.deaths = append(h.deaths, h.parquet.kill)
	return h.parquet
}

// process is the one that lives, or a new one; nil: the host is dead.
func (x *simParquet) process() *parquetProcess {
	x.h.s.mu.Lock()
	defer x.h.s.mu.Unlock()
	if x.proc == nil && !x.h.dead {
		p := &parquetProcess{dir: x.h.s.lake.mem.Dir()}
		p.Sink = sink.NewOn(func(string, bool) (disk.Dir, error) { return p.dir, nil })
		if _, diags := p.Configure(sdk.NewSettings(x.settings)); diags.HasErrors() {
			panic(diags)
		}
		x.proc = p
	}
	return x.proc
}

// kill is kill -9. The lock is held.
func (x *simParquet) kill() {
	p := x.proc
	if x.proc = nil; p == nil {
		return
	}
	p.dead.Store(true)
	p.dir.Kill()
	if ses := p.session.Load(); ses != nil {
		x.h.s.graves.Go(func() { ses.Fail(errKilled) })
	}
}

// answer is what a call comes to: nothing, if the process has died.
func (p *parquetProcess) answer(err error) error {
	if p.dead.Load() {
		return errKilled
	}
	return err
}

func (x *simParquet) call(ctx context.Context, f func(*parquetProcess) error) error {
	if err := x.h.call(ctx, "parquet", func() error { return nil }); err != nil {
		return err
	}
	p := x.process()
	if p == nil {
		return errDead
	}
	return p.answer(f(p))
}

func (x *simParquet) Open(ctx context.Context, ses sdk.Session) (sdk.Writer, error) {
	w, report := &parquetWriter{h: x.h}, ses.Report
	ses.Report = func(r sdk.Receipt) {
		if !w.p.dead.Load() {
			report(r)
		}
	}
	err := x.call(ctx, func(p *parquetProcess) (err error) {
		w.p = p
		p.session.Store(&ses)
		w.Writer, err = p.Open(ctx, ses)
		return err
	})
	if err != nil {
		return nil, err
	}
	return w, nil
}

type parquetWriter struct {
	sdk.Writer
	h *simHost
	p *parquetProcess
}

func (w *parquetWriter) Write(ctx context.Context, b *sdk.Batch) error {
	if err := w.p.answer(w.h.pass(ctx)); err != nil {
		return err
	}
	return w.p.answer(w.Writer.Write(ctx, b))
}

func (w *parquetWriter) Flush(ctx context.Context, seq uint64) error {
	return w.p.answer(w.Writer.(sdk.Flusher).Flush(ctx, seq))
}

func (w *parquetWriter) Close(ctx context.Context) error { return w.p.answer(w.Writer.Close(ctx)) }

func (x *simParquet) Acquire(ctx context.Context, owner string, ks []sdk.Stream) (out []sdk.Acquired, err error) {
	err = x.call(ctx, func(p *parquetProcess) (err error) {
		x.h.rival() // also if it fails: its file may be there
		out, err = p.Acquire(ctx, owner, ks)
		return err
	})
	return out, err
}

// rival notes that the other hosts may be fenced from now on.
func (h *simHost) rival() {
	h.s.mu.Lock()
	defer h.s.mu.Unlock()
	for _, other := range h.s.hosts {
		other.rivalled = other.rivalled || other != h
	}
}

func (x *simParquet) Coverage(ctx context.Context, lane string, ks []sdk.Stream) (out []sdk.StreamCoverage, err error) {
	err = x.call(ctx, func(p *parquetProcess) (err error) { out, err = p.Coverage(ctx, lane, ks); return })
	return out, err
}

func (x *simParquet) Cursors(ctx context.Context, ks []sdk.Stream) (out []sdk.Cursor, err error) {
	err = x.call(ctx, func(p *parquetProcess) (err error) { out, err = p.Cursors(ctx, ks); return })
	return out, err
}

func (x *simParquet) Record(ctx context.Context, lane string, rs []sdk.CoverageRecord) error {
	return x.call(ctx, func(p *parquetProcess) error { return p.Record(ctx, lane, rs) })
}
