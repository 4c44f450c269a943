package pipeline

import (
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/twg-io/twg/sdk"
)

// Position 30 is committed, and the commit of 60 gets no answer.
func TestProofAfterACommitWithoutAnAnswer(t *testing.T) {
	for name, c := range map[string]struct {
		restored bool
		want     int64
	}{
		"does not go back":              {want: 60},
		"does not lead a restored sink": {restored: true, want: 30},
	} {
		t.Run(name, func(t *testing.T) {
			var sent []sdk.Mark
			following(t, func(cfg *Config, topic *fakeTopic, _ *fakeSink) {
				cfg.Source = &ownedSource{fakeSource: fakeSource{topic: topic}, refuseCommit: func(m sdk.Mark) error {
					if m.Stream != part(0) {
						return nil
					}
					if sent = append(sent, m); m.Next > 30 && m.Run == sent[0].Run {
						return errors.New("the answer was lost")
					}
					return nil
				}}
			}, func(_ *Pipeline, topic *fakeTopic, sink *fakeSink) {
				failOver := sink.store.standby()
				topic.change(func() { topic.ends[part(0)] = 60 })
				elapse(5 * time.Second)
				if c.restored {
					failOver()
				}
				sink.Acquire(t.Context(), "a zombie", []sdk.Stream{part(0)})
				topic.change(func() { topic.ends[part(0)] = 90 })
				elapse(time.Minute)
				wantAll(t, topic, sink.store)
			})
			if i := slices.IndexFunc(sent, func(m sdk.Mark) bool { return m.Run != sent[0].Run }); i < 0 || sent[i].Next != c.want {
				t.Errorf("commits %v, want a proof at %d", sent, c.want)
			}
		})
	}
}
