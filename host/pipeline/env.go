package pipeline

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// env is what every part of a pipeline needs: the settings, a way onto the loop,
// and a way to raise an alarm or halt. It gives no access to the other parts.
type env struct {
	cfg     Config
	log     *slog.Logger
	store   sdk.OffsetStore // nil if the sink keeps no coverage
	created time.Time
	box     *mailbox
	wg      sync.WaitGroup // the goroutines that Run waits for

	// Owned by the loop.
	shutdown shutdown
	alarms   int
}

func newEnv(cfg Config) *env {
	cfg = cfg.withDefaults()
	e := &env{cfg: cfg, log: cfg.Logger.With("pipeline", cfg.Name), created: time.Now(), box: newMailbox()}
	if s, ok := cfg.Sink.(sdk.OffsetStore); ok && cfg.SinkCaps.OffsetStore {
		e.store = s
	}
	return e
}

// alarm reports something that a person must look at, such as source and sink
// disagreeing. It must be called on the loop.
func (e *env) alarm(text string) {
	e.alarms++
	e.log.Error("ALARM: " + text)
}

// Alarm raises one for what the pipeline cannot see itself. Any goroutine may call it.
func (p *Pipeline) Alarm(text string) { p.postAlarm(text) }

// postAlarm is alarm for other goroutines.
func (e *env) postAlarm(text string) {
	e.box.post(func() { e.alarms++ })
	e.log.Error("ALARM: " + text)
}

// rawCoverage reads what the gating sink holds of the streams.
func (e *env) rawCoverage(ctx context.Context, streams []sdk.Stream) (map[sdk.Stream]*coverage.Set, error) {
	got, err := e.store.Coverage(ctx, sdk.LaneRaw, streams)
	if err != nil {
		return nil, fmt.Errorf("read coverage: %w", err)
	}
	sets := make(map[sdk.Stream]*coverage.Set, len(got))
	for _, c := range got {
		sets[c.Stream] = c.Set
	}
	return sets, nil
}

func protocolErrorOf(who, format string, args ...any) error {
	return sdk.Errorf(sdk.KindRetryable, "talk to the "+who, "the "+who+" broke the protocol: %w", fmt.Errorf(format, args...))
}

// alreadyLogged reports whether err is a plugin's death, which its supervisor logs.
func alreadyLogged(err error) bool { return errors.As(err, new(interface{ Logged() })) }
