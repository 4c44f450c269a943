package source

import (
	"context"
	"log/slog"
	"math"
	"os"
	"sync"

	"github.com/twg-io/twg/sdk"
)

// reader is an open source. Its goroutines, all ended by Close: scan, watch, announce
// and one serve a file that is read at a time.
type reader struct {
	set      *Settings
	log      *slog.Logger
	events   sdk.Events
	limits   sdk.Limits
	table    *table
	root     root
	template *template
	dirs     *dirCache
	buffers  buffers
	// These are maxHeld and quantum, but for tests.
	mostHeld int
	quantum  int64

	openFile func(path string) (*os.File, error)
	mountOf  func(path string) mount
	troubles troubles
	pulse    pulse
	notices  notices

	rotatedDirErrors sync.Map // the errnos that were logged

	lookAgain chan struct{} // one slot: do not wait for the next look

	cancel  context.CancelFunc
	wg      sync.WaitGroup
	closing sync.Once
}

func (s *Source) open(set *Settings, log *slog.Logger, ev sdk.Events) *reader {
	ctx, cancel := context.WithCancel(context.Background())
	r := &reader{
		set: set, log: log, events: ev, limits: ev.Limits(), table: newTable(ev.Limits().Wants),
		dirs: newDirCache(set, s.readDir), mostHeld: s.mostHeld, quantum: s.quantum, openFile: s.openFile, mountOf: s.mountOf,
		lookAgain: make(chan struct{}, 1), cancel: cancel,
	}
	if r.limits.CommitsNothing {
		r.mostHeld = math.MaxInt // no stream would ever make room
	}
	r.root = newRoot(set, func(dir string) ([]os.DirEntry, error) { r.pulse.beat(); return s.readDir(dir) })
	r.template, _ = parseTemplate(set.RotatedName, set.Pattern) // Configure has checked it
	var readers sync.WaitGroup
	for range set.Readers {
		readers.Go(func() { r.serve(ctx) })
	}
	r.wg.Go(func() { r.scan(ctx, s.mostPins, &readers) })
	r.wg.Go(func() { r.watch(ctx) })
	r.wg.Go(func() { r.announce(ctx) })
	return r
}

// fail ends the source, unless it is being closed.
func (r *reader) fail(ctx context.Context, err error) {
	if ctx.Err() == nil {
		r.events.Fail(err)
	}
}

// Start implements sdk.Reader.
func (r *reader) Start(ctx context.Context, starts []sdk.Start) error {
	for _, s := range starts {
		if s.Position < 0 || s.Position >= sdk.MaxPosition {
			return sdk.Errorf(sdk.KindFatal, "start "+s.Stream.String(), "%d is not a position", s.Position)
		}
	}
	defer r.warnOfMissed() // a short run ends before the next look
	return r.table.start(ctx, starts)
}

// Commit implements sdk.Reader.
func (r *reader) Commit(_ context.Context, marks []sdk.Mark) []error {
	var out []error
	for i, m := range marks {
		if err := r.table.commit(m); err != nil {
			if out == nil {
				out = make([]error, len(marks))
			}
			out[i] = err
		}
	}
	return out
}

// Drop implements sdk.Reader.
func (r *reader) Drop(ctx context.Context, runs []uint64) error { return r.table.drop(ctx, runs) }

// Close implements sdk.Reader. Nothing is reported once it has returned.
func (r *reader) Close(context.Context) error {
	r.closing.Do(func() {
		r.cancel()
		r.wg.Wait()
		sdk.DoneWaiting(waitTrouble)
		sdk.DoneWaiting(waitFiles)
	})
	return nil
}
