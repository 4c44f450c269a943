package pipeline

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twg-io/twg/sdk"
)

func TestStopAfterAFailover(t *testing.T) {
	for name, c := range map[string]struct {
		position         sdk.PositionRegime
		lagging, revoked bool
		want             error
	}{
		"nothing lost":               {position: sdk.PositionStore},
		"a group":                    {position: sdk.PositionBroker, lagging: true, want: errFellBack},
		"a file":                     {position: sdk.PositionStore, lagging: true, want: errFellBack},
		"a finished file":            {position: sdk.PositionStore, lagging: true, revoked: true, want: errFellBack},
		"another member's partition": {position: sdk.PositionBroker, lagging: true, revoked: true},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				topic, sink := newTopic(1, 30), &watchedStore{fakeSink: &fakeSink{store: newStore()}}
				cfg := config(topic, sink.fakeSink)
				cfg.Sink, cfg.SourceCaps.Position = sink, c.position
				time.AfterFunc(time.Second, func() {
					if c.revoked {
						cfg.Source.(*fakeSource).reader().revoke(part(0))
					}
					if sink.disconnect(); c.lagging {
						sink.store.rewind(part(0), 10)
					}
				})
				if err := runFor(t, cfg, 3*time.Second); !errors.Is(err, c.want) {
					t.Errorf("ended with %v, want %v", err, c.want)
				}
			})
		})
	}
}

// slowStandby has lost everything by the time it is asked for coverage, and answers late.
type slowStandby struct{ ingestStore }

func (slowStandby) Coverage(ctx context.Context, _ string, _ []sdk.Stream) ([]sdk.StreamCoverage, error) {
	pause(ctx, 2*lastCheckPatience)
	return nil, ctx.Err()
}

func TestOnlyACatchUpWaitsForTheLastCheck(t *testing.T) {
	for signalled, want := range map[bool]error{false: errFellBack, true: nil} {
		synctest.Test(t, func(t *testing.T) {
			sink := slowStandby{ingestStore{fakeSink: &fakeSink{store: newStore()}}}
			cfg := config(newTopic(1, 30), sink.fakeSink)
			cfg.Sink = sink
			p := New(cfg)
			ctx, stop := context.WithCancel(t.Context())
			defer stop()
			if signalled {
				go func() { <-p.sinkDone; stop() }()
			}
			if err := p.Run(ctx); !errors.Is(err, want) {
				t.Errorf("signalled: %t; ended with %v, want %v", signalled, err, want)
			}
		})
	}
}

// frozenSecondary opens, and then answers nothing.
type frozenSecondary struct{ sdk.Sink }

func (s frozenSecondary) Open(context.Context, sdk.Session) (sdk.Writer, error) { return s, nil }
func (frozenSecondary) Write(context.Context, *sdk.Batch) error                 { return nil }

func (frozenSecondary) Close(ctx context.Context) error {
	<-ctx.Done()
	return ctx.Err()
}

func TestLastCheckBesideAFrozenSecondary(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sink := &fakeSink{store: newStore()}
		cfg := config(newTopic(1, 30), sink)
		cfg.Role, cfg.Sink = RoleIngest, slowStandby{ingestStore{fakeSink: sink}}
		cfg.Secondaries = []Secondary{{Name: "copy", Sink: frozenSecondary{}, Caps: sdk.Capabilities{Durable: true}}}
		if p, err := run(t, cfg); !errors.Is(err, errFellBack) || p.Status().Alarms != 1 {
			t.Errorf("ended with %v and %d alarms", err, p.Status().Alarms)
		}
	})
}

func TestACatchUpChecksAgainAfterWaitingForASecondary(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sink := &fakeSink{store: newStore()}
		cfg := config(newTopic(1, 30), sink)
		cfg.Role, cfg.Sink = RoleIngest, ingestStore{fakeSink: sink}
		cfg.Secondaries = []Secondary{{Name: "copy", Sink: frozenSecondary{}, Caps: sdk.Capabilities{Durable: true}}}
		time.AfterFunc(time.Second, func() { sink.store.rewind(part(0), 10) })
		if p, err := run(t, cfg); !errors.Is(err, errFellBack) || p.Status().Alarms != 1 {
			t.Errorf("ended with %v and %d alarms", err, p.Status().Alarms)
		}
	})
}

// refusingStore has a table that was emptied.
type refusingStore struct {
	*fakeSink
	from time.Time
}

var errEmptied = sdk.Errorf(sdk.KindFatal, "", "the table is empty")

func (s refusingStore) Coverage(ctx context.Context, lane string, streams []sdk.Stream) ([]sdk.StreamCoverage, error) {
	if time.Now().After(s.from) {
		return nil, errEmptied
	}
	return s.fakeSink.Coverage(ctx, lane, streams)
}

func TestAStoreThatRefusesItsChecksFailsTheStop(t *testing.T) {
	for idle, alarms := range map[time.Duration]int{2 * time.Second: 1, time.Hour: 2} {
		synctest.Test(t, func(t *testing.T) {
			sink := &fakeSink{store: newStore()}
			cfg := config(newTopic(1, 30), sink)
			cfg.UntilCaughtUp, cfg.Sink = false, refusingStore{sink, time.Now().Add(time.Second)}
			ctx, stop := context.WithTimeout(t.Context(), idle)
			defer stop()
			p := New(cfg)
			if err := p.Run(ctx); !errors.Is(err, errEmptied) || p.Status().Alarms != alarms {
				t.Errorf("after %v it ended with %v and %d alarms", idle, err, p.Status().Alarms)
			}
		})
	}
}
