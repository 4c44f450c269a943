package pipeline

import (
	"context"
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
	dropped      map[sdk.Stream]backlog // by the source's name
	incarnations map[string]string      // each topic's latest
	// reported are the topics that the source has said are there. Files are not: they
	// have several incarnations at a time, and tell of their losses as gaps.
	reported map[string]bool
}

// backlog is what a stream had when the run began. Its end is negative if the source never said.
type backlog struct {
	key         sdk.Stream
	stored, end int64
}

func (b backlog) isStored() bool { return b.end >= 0 && b.stored >= b.end }

// newPastStreams returns nil, which remembers nothing, for a run without an end.
func newPastStreams(cfg *Config) *pastStreams {
	if !cfg.UntilCaughtUp {
		return nil
	}
	return &pastStreams{dropped: map[sdk.Stream]backlog{}, incarnations: map[string]string{}, reported: map[string]bool{}}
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

// noteDropped keeps the first assignment that knew its end, which is the backlog.
func (p *pastStreams) noteDropped(st *stream) {
	if p == nil || !p.reported[st.assignment.Stream.Topic] {
		return
	}
	b, known := p.dropped[st.assignment.Stream]
	if !known || b.end < 0 {
		b.end = st.target
	}
	b.key, b.stored = st.key, max(b.stored, st.held.FirstHole())
	p.dropped[st.assignment.Stream] = b
}

// vanished returns the backlogs that this host had not stored when their topics went away.
func (p *pastStreams) vanished(now []sdk.Topic) (out []backlog) {
	if p == nil {
		return nil
	}
	for s, b := range p.dropped {
		if deleted := len(now) > 0 && !hasPresent(now, s.Topic); !b.isStored() && (deleted || p.replaced(s)) {
			out = append(out, b)
		}
	}
	return out
}

// replaced is false for a stream without an incarnation, which may just have been given one.
func (p *pastStreams) replaced(s sdk.Stream) bool {
	return s.Incarnation != "" && s.Incarnation != p.incarnations[s.Topic]
}

// lostTopics leaves out what the store says that another host has finished.
func (p *Pipeline) lostTopics(ctx context.Context) (names []string) {
	gone := p.assigned.past.vanished(p.in.topics.list)
	if len(gone) > 0 && p.store != nil {
		p.askStore(ctx, gone)
	}
	for _, b := range gone {
		if !b.isStored() {
			names = append(names, b.key.Topic)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// askStore brings the backlogs up to date, if the store answers in time.
func (p *Pipeline) askStore(ctx context.Context, gone []backlog) {
	ctx, cancel := context.WithTimeout(ctx, p.cfg.ShutdownTimeout)
	defer cancel()
	keys := make([]sdk.Stream, len(gone))
	for i, b := range gone {
		keys[i] = b.key
	}
	sets, _ := p.rawCoverage(ctx, keys)
	for i, b := range gone {
		if set := sets[b.key]; set != nil {
			gone[i].stored = set.FirstHole()
		}
	}
}

// checkVanished applies the gap policy to backlogs that went with their topics.
func (p *Pipeline) checkVanished(ctx context.Context) error {
	names := p.lostTopics(ctx)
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
