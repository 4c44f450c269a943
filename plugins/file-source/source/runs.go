package source

import (
	"context"
	"slices"
	"strings"

	"github.com/twg-io/twg/plugins/file-source/content"
	"github.com/twg-io/twg/sdk"
)

// start begins runs: all of them, or none.
func (t *table) start(ctx context.Context, starts []sdk.Start) error {
	turns, err := t.makeWay(starts)
	if err != nil {
		return err
	}
	if err := waitFor(ctx, turns); err != nil {
		return err
	}
	t.locked(func() {
		for _, s := range starts {
			t.begin(s)
		}
	})
	return nil
}

// makeWay ends the runs of streams that are started anew.
func (t *table) makeWay(starts []sdk.Start) (turns []*turn, err error) {
	t.locked(func() {
		for _, s := range starts {
			if f := t.streams[s.Stream]; f == nil || f.state != announced && f.state != started || f.leaving {
				err = sdk.Errorf(sdk.KindFenced, "start "+s.Stream.String(), "the stream is not assigned")
				return
			}
		}
		for _, s := range starts {
			turns = t.end(t.streams[s.Stream], turns)
		}
	})
	return turns, err
}

// begin opens a run. The table is locked.
func (t *table) begin(s sdk.Start) {
	f := t.streams[s.Stream]
	if f == nil || f.state != announced {
		return // it was given up just now
	}
	f.state, f.run, f.next, f.durable, f.caught = started, s.Run, s.Position, s.Position, false
	f.gapped, f.ended, f.witness = false, false, content.ParseWitness(s.Cursor)
	if s.Position == 0 { // a cursor would be that of the content before a cut
		f.cut, f.witness = false, content.Witness{}
	}
	f.name = s.Name()
	f.stored = f.stored || s.Position > 0
	f.begun = f.begun || f.stored || f.name != f.stream
	if f.fresh {
		f.resumed = f.witness
	}
	t.started(f)
	t.behind++
	t.offer(f)
}

// started: the host has answered the announcement, or need not any more. The
// table is locked.
func (t *table) started(f *file) {
	if f.fresh {
		f.fresh = false
		t.unstarted--
	}
}

// end closes a file's run, if it has one, and tells its turn to stop; turns
// gets what has to be waited for. The table is locked.
func (t *table) end(f *file, turns []*turn) []*turn {
	if f.turn != nil {
		f.turn.cancel()
		turns = append(turns, f.turn)
	}
	if f.state != started {
		return turns
	}
	if !f.caught {
		t.behind--
	}
	f.state, f.run, f.caught = announced, 0, false
	if f.queued {
		f.queued = false
		t.ready = slices.DeleteFunc(t.ready, func(o *file) bool { return o == f })
	}
	return turns
}

// drop closes runs and waits until nothing of them is on its way.
func (t *table) drop(ctx context.Context, runs []uint64) error {
	var turns []*turn
	t.locked(func() {
		for _, f := range t.running(runs) {
			turns = t.end(f, turns)
			if f.leaving {
				t.release(f)
			}
		}
	})
	return waitFor(ctx, turns)
}

// running are the files whose runs are among these. The table is locked.
func (t *table) running(runs []uint64) (files []*file) {
	asked := map[uint64]bool{}
	for _, id := range runs {
		asked[id] = true
	}
	for f := range t.held {
		if f.state == started && asked[f.run] {
			files = append(files, f)
		}
	}
	return files
}

// release takes back a file that the host was asked to give up. The table is
// locked.
func (t *table) release(f *file) {
	delete(t.held, f)
	t.started(f)
	f.state, f.leaving = resting, false
	t.shortlist(f)
	switch {
	case f.gone, f.ended && f.durable >= f.next:
		t.forget(f)
	case f.dirty, f.durable < f.next:
		t.wait(f)
	}
}

func waitFor(ctx context.Context, turns []*turn) error {
	for _, tn := range turns {
		select {
		case <-tn.done:
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
	return nil
}

// commit takes the news of what is durable. Nothing is stored: the sink has
// the positions.
func (t *table) commit(m sdk.Mark) (err error) {
	t.locked(func() {
		switch f := t.streams[assignedAs(m.Stream)]; {
		case f == nil || f.state != announced && f.state != started:
			err = sdk.Errorf(sdk.KindFenced, "commit "+m.Stream.String(), "the stream is not assigned")
		case f.state == started && f.run == m.Run:
			f.durable = max(f.durable, m.Next)
			t.shortlist(f)
		case f.state == started:
			err = sdk.Errorf(sdk.KindFenced, "commit "+m.Stream.String(), "run %d is over", m.Run)
		}
	})
	return err
}

// assignedAs takes away the count of cuts that the host appends to a name. A
// commit may bring a new name before a Start has.
func assignedAs(name sdk.Stream) sdk.Stream {
	name.Incarnation, _, _ = strings.Cut(name.Incarnation, "~")
	return name
}
