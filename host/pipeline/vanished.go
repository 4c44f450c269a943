package pipeline

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/twg-io/twg/sdk"
)

// ErrBacklogGone fails a run with UntilCaughtUp that has caught up only because a topic
// was deleted. Everything else is durable and committed.
var ErrBacklogGone = errors.New("a topic was deleted or created anew before its backlog was stored")

// pastStreams remembers how far assignments got. A stream that is taken away usually goes
// to another host; only later does it show that it went with its topic.
type pastStreams struct {
	caughtUp     map[sdk.Stream]bool // of those that were dropped, by the source's name
	incarnations map[string]string   // each topic's latest
	// reported are the topics that the source has said are there. Files are not: they
	// have several incarnations at a time, and tell of their losses as gaps.
	reported map[string]bool
}

// newPastStreams returns nil, which remembers nothing, for a run without an end.
func newPastStreams(cfg *Config) *pastStreams {
	if !cfg.UntilCaughtUp {
		return nil
	}
	return &pastStreams{caughtUp: map[sdk.Stream]bool{}, incarnations: map[string]string{}, reported: map[string]bool{}}
}

func (p *pastStreams) noteTopics(list []sdk.Topic) {
	for _, t := range list {
		if p != nil && t.Presence == sdk.TopicThere {
			p.reported[t.Name] = true
		}
	}
}

func (p *pastStreams) noteAssigned(s sdk.Stream) {
	if p != nil {
		p.incarnations[s.Topic] = s.Incarnation
	}
}

func (p *pastStreams) noteDropped(st *stream) {
	if s := st.assignment.Stream; p != nil && p.reported[s.Topic] && !p.caughtUp[s] {
		p.caughtUp[s] = st.target >= 0 && st.held.FirstHole() >= st.target
	}
}

// vanished names the topics that went away before one of their streams had caught up.
func (p *pastStreams) vanished(now []sdk.Topic) (names []string) {
	if p == nil {
		return nil
	}
	for s, caughtUp := range p.caughtUp {
		if deleted := len(now) > 0 && !hasPresent(now, s.Topic); !caughtUp && (deleted || p.replaced(s)) {
			names = append(names, s.Topic)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// replaced is false for a stream without an incarnation, which may just have been given one.
func (p *pastStreams) replaced(s sdk.Stream) bool {
	return s.Incarnation != "" && s.Incarnation != p.incarnations[s.Topic]
}

// checkVanished applies the gap policy to backlogs that went with their topics.
func (p *Pipeline) checkVanished() error {
	names := p.assigned.past.vanished(p.in.topics.list)
	if len(names) == 0 {
		return nil
	}
	err := fmt.Errorf("%w: records of %s may be lost", ErrBacklogGone, strings.Join(names, ", "))
	if p.cfg.OnGap == GapFail {
		return fmt.Errorf(`%w. All else is committed, and the next run will not tell of this. To accept such losses, set on_gap = "continue" in the pipeline`, err)
	}
	p.alarm(err.Error())
	return nil
}
