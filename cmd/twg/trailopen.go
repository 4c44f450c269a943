package main

import (
	"cmp"
	"context"

	"github.com/twg-io/twg/host/recovery"
	"github.com/twg-io/twg/host/typed/trail"
	"github.com/twg-io/twg/sdk"
)

// openTrail is a quarantine or audit trail whose cases a command has read.
type openTrail struct {
	refusedStore
	trail.Reconciler
	link *trail.Link
	// standing is raw's, from before the cases were read; nil for a trail that only holds.
	standing *standing
	resolved int64 // by this command
}

func (f *storeFile) openTrail(ctx context.Context, p *checkedPipeline, s checkedSink) (_ *openTrail, err error) {
	t := &openTrail{refusedStore: refusedStore{f, p, s}}
	t.Trail, t.Cases = p.trail(s.Sink), trail.Cases{}
	t.Judged = func(sdk.Stream, int64) bool { return false }
	var l launcher = f.launcher
	if !p.Follows(s.Sink) { // hosts create its dir only for the first record that they hold
		l = f.launcher.launcher
	}
	if t.link, err = p.link(ctx, l, s, f.log); err != nil {
		return nil, err
	}
	t.link.Patience = f.timeout
	return t, nil
}

// findTables looks up what the trail and the tables hold. It comes before readCases.
func (t *openTrail) findTables(ctx context.Context) error {
	p := t.pipeline
	if !p.Follows(t.sink.Sink) {
		return t.findGate(ctx)
	}
	store, err := t.file.store(ctx, p)
	if err != nil {
		return err
	}
	store = draftOf(store)
	if err := cmp.Or(t.check(ctx, store, t.sink, t.link.Sink), t.findStanding(ctx, store)); err != nil {
		return err
	}
	return t.findSecondaries(ctx, store)
}

func (t *openTrail) findStanding(ctx context.Context, store sdk.RecoveryStore) error {
	return t.file.read(ctx, t.pipeline, func(ctx context.Context) (err error) {
		t.standing, err = readStanding(ctx, store, []string{t.sink.Name}, streamPattern(""))
		return err
	})
}

func (t *openTrail) findSecondaries(ctx context.Context, draft sdk.RecoveryStore) error {
	for _, s := range t.pipeline.sinksThat(checkedSink.getsRows) {
		sink, err := t.file.launcher.sink(ctx, s.plugin)
		if err != nil {
			return cannotRun(t.pipeline, s.plugin, err)
		}
		if err := t.check(ctx, draft, s, sink); err != nil {
			return err
		}
		t.addTable(s, draft, s.Name)
	}
	return nil
}

// check notes in draft what a sink has lost since it confirmed it, as by a restore.
func (t *openTrail) check(ctx context.Context, draft sdk.RecoveryStore, s checkedSink, sink sdk.Sink) error {
	ctx, cancel := t.file.limited(ctx)
	defer cancel()
	if check := recovery.Checker(draft, s.Name, sink, s.plugin.caps, func(string) {}); check != nil {
		_, err := check(ctx)
		return err
	}
	return nil
}

func (t *openTrail) findGate(ctx context.Context) error {
	gate := t.pipeline.gate()
	if !listsRefused(gate) {
		return nil
	}
	sink, err := t.file.launcher.sink(ctx, gate.plugin)
	if store, ok := sink.(sdk.OffsetStore); ok {
		t.addTable(gate, store, sdk.LaneRaw)
	}
	return err
}

// addTable leaves out a sink whose refused records cannot be read.
func (t *openTrail) addTable(s checkedSink, store sdk.OffsetStore, lane string) {
	table := trail.Table{Held: func(ctx context.Context, streams []sdk.Stream) (trail.Coverage, error) {
		return t.held(ctx, store, lane, streams)
	}}
	if listsRefused(s) {
		table.Refused = func(ctx context.Context, f func(*sdk.RefusedRecord) error) error {
			return refusedStore{t.file, t.pipeline, s}.list(ctx, sdk.RefusedQuery{}, f)
		}
	}
	if listsRefused(s) || !s.keepsRefused() {
		t.Tables = append(t.Tables, table)
	}
}

func (t *openTrail) held(ctx context.Context, store sdk.OffsetStore, lane string, streams []sdk.Stream) (trail.Coverage, error) {
	out := trail.Coverage{}
	return out, t.file.read(ctx, t.pipeline, func(ctx context.Context) error {
		got, err := store.Coverage(ctx, lane, streams)
		for _, c := range got {
			out[c.Stream] = c.Set
		}
		return err
	})
}

func (l laneStanding) coverage() trail.Coverage {
	out := trail.Coverage{}
	for _, s := range l.streams {
		out[s.stream] = s.held
	}
	return out
}

func (t *openTrail) readCases(ctx context.Context) (err error) {
	if t.sink.plugin.caps.ReadsTables {
		t.Cases, err = t.Trail.ReadCases(ctx, t)
	}
	return err
}

// ReadTable is the sink's, with --connect-timeout for each row.
func (t *openTrail) ReadTable(ctx context.Context, q sdk.TableQuery, f func([]string) error) error {
	return patiently(ctx, t.refusedStore, f, func(ctx context.Context, f func([]string) error) error {
		return t.link.Sink.(sdk.TableReader).ReadTable(ctx, q, f)
	})
}
