package pipeline

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twg-io/twg/sdk"
)

// lateRefusal takes a second to refuse a session.
type lateRefusal struct {
	*fakeSink
	err error
}

func (s lateRefusal) Open(ctx context.Context, _ sdk.Session) (sdk.Writer, error) {
	pause(ctx, time.Second)
	return nil, s.err
}

func TestAnIdleRunAwaitsTheSinksFirstAnswer(t *testing.T) {
	unfit := sdk.Errorf(sdk.KindFatal, "", "a column has the wrong type")
	for _, c := range []struct{ answer, want error }{{unfit, unfit}, {errors.New("connection reset"), nil}} {
		synctest.Test(t, func(t *testing.T) {
			sink := &fakeSink{store: newStore()}
			cfg := config(newTopic(1, 0), sink)
			cfg.Sink = lateRefusal{sink, c.answer}
			if err := New(cfg).Run(t.Context()); !errors.Is(err, c.want) {
				t.Errorf("after %q, the run ended with %v", c.answer, err)
			}
		})
	}
}
