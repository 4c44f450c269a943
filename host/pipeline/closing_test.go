package pipeline

import (
	"context"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twg-io/twg/sdk"
)

// absentSecondary never opens.
type absentSecondary struct{ sdk.Sink }

func (absentSecondary) Open(ctx context.Context, _ sdk.Session) (sdk.Writer, error) {
	<-ctx.Done()
	return nil, ctx.Err()
}

// slowToClose is a gating sink whose sessions do not close in time.
type slowToClose struct{ ingestStore }

func (s slowToClose) Open(ctx context.Context, ses sdk.Session) (sdk.Writer, error) {
	w, err := s.ingestStore.Open(ctx, ses)
	return unclosable{w}, err
}

type unclosable struct{ sdk.Writer }

func (unclosable) Close(ctx context.Context) error {
	<-ctx.Done()
	return ctx.Err()
}

func shortRun(secondaries ...sdk.Sink) Config {
	sink := &fakeSink{store: newStore()}
	cfg := config(newTopic(1, 30), sink)
	cfg.Role, cfg.Sink = RoleIngest, ingestStore{fakeSink: sink}
	for _, s := range secondaries {
		cfg.Secondaries = append(cfg.Secondaries, Secondary{Name: "copy", Sink: s, Caps: sdk.Capabilities{Durable: true}})
	}
	return cfg
}

func TestStatusAnswersWhileAStopWaits(t *testing.T) {
	for name, holdUp := range map[string]func(*Config){
		"for a secondary to open":   func(c *Config) { *c = shortRun(absentSecondary{}) },
		"for a secondary to answer": func(c *Config) { *c = shortRun(frozenSecondary{}) },
		"for the sink to close":     func(c *Config) { c.Sink = slowToClose{c.Sink.(ingestStore)} },
		"for the last check":        func(c *Config) { c.Sink = slowStandby{c.Sink.(ingestStore)} },
	} {
		synctest.Test(t, func(t *testing.T) {
			cfg := shortRun()
			holdUp(&cfg)
			p, stop := launch(t, cfg)
			<-p.stopSink
			synctest.Wait()
			asked := time.Now()
			s := p.Status()
			took := time.Since(asked)
			select {
			case <-p.done:
				t.Errorf("%s: the run ended first", name)
			default:
			}
			if stop(); took > 0 || !s.Observed.Stopping || s.Records != 30 {
				t.Errorf("%s: after %v, stopping is %t with %d records", name, took, s.Observed.Stopping, s.Records)
			}
		})
	}
}

func TestASignalEndsTheWaitForAStartingSecondary(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p, stop := launch(t, shortRun(absentSecondary{}))
		<-p.stopSink
		synctest.Wait()
		signalled := time.Now()
		if stop(); time.Since(signalled) > 0 {
			t.Errorf("the stop took %v", time.Since(signalled))
		}
	})
}

func TestASinkThatDoesNotCloseIsNamedInPlainWords(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log strings.Builder
		cfg := shortRun()
		cfg.Sink, cfg.Logger = slowToClose{cfg.Sink.(ingestStore)}, slog.New(slog.NewTextHandler(&log, nil))
		p, stop := launch(t, cfg)
		<-p.done
		if stop(); !strings.Contains(log.String(), "the sink did not close in time") || strings.Contains(log.String(), "context deadline") {
			t.Error(&log)
		}
	})
}
