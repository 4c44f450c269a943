package pipeline

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/twg-io/twg/host/internal/sinksession"
	"github.com/twg-io/twg/host/offsetstore"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// acknowledged is what the sink has confirmed of a run, and so should still hold.
type acknowledged struct {
	run     uint64
	stream  sdk.Stream
	epoch   sdk.Epoch
	held    []coverage.Interval
	receipt uint64 // see stream.lastReceipt
}

func (st *stream) acknowledged() acknowledged {
	return acknowledged{st.run, st.key, st.epoch, slices.Clone(st.held.Held()), st.lastReceipt}
}

// comparison sets what the sink has confirmed beside what it holds now.
type comparison struct {
	running, revoked []acknowledged
	stored           map[sdk.Stream]*coverage.Set
}

func (c *comparison) all() []acknowledged { return slices.Concat(c.running, c.revoked) }

func (c *comparison) agrees() bool { return len(c.uncovered(c.all())) == 0 }

func (c *comparison) knows(s sdk.Stream) bool {
	set := c.stored[s]
	return set != nil && len(set.Held())+len(set.Voids()) > 0
}

// uncovered returns those of runs that the store lacks something of.
func (c *comparison) uncovered(runs []acknowledged) []acknowledged {
	return slices.DeleteFunc(slices.Clone(runs), func(r acknowledged) bool { return len(c.lost(r)) == 0 })
}

func (c *comparison) lost(r acknowledged) (lost []coverage.Void) {
	for _, i := range r.held {
		lost = append(lost, offsetstore.GapVoids(cmp.Or(c.stored[r.stream], &coverage.Set{}), i.From, i.Next)...)
	}
	return lost
}

// verifyCoverage runs before a new session is sent anything. The store may have been
// restored from a backup in the meantime, and its epochs need not reveal that.
func (p *Pipeline) verifyCoverage(ctx context.Context) error {
	if p.store == nil {
		return nil
	}
	c, err := p.compareCoverage(ctx)
	if err != nil || c.agrees() {
		return err
	}
	return p.mendUncovered(ctx, c)
}

// compareCoverage asks the store last, so that it must know of every receipt.
func (p *Pipeline) compareCoverage(ctx context.Context) (*comparison, error) {
	c, err := p.fetchAcknowledged(ctx)
	if err != nil {
		return nil, err
	}
	return c, p.readStored(ctx, c)
}

func (e *env) readStored(ctx context.Context, c *comparison) (err error) {
	if streams := streamsOf(c.all()); len(streams) > 0 {
		c.stored, err = e.rawCoverage(ctx, streams)
	}
	return err
}

// fetchAcknowledged asks the loop what each run has had confirmed.
func (p *Pipeline) fetchAcknowledged(ctx context.Context) (*comparison, error) {
	reply := make(chan *comparison, 1)
	p.box.post(func() { reply <- p.assigned.beginComparison() })
	select {
	case c := <-reply:
		return c, nil
	case <-p.stopSink:
		return nil, sinksession.ErrStopped
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

func (a *assignments) beginComparison() *comparison {
	c := &comparison{revoked: slices.Collect(maps.Values(a.witnesses))}
	for _, st := range a.byRun {
		c.running = append(c.running, st.acknowledged())
	}
	return c
}

// streamsOf names each stream once.
func streamsOf(runs []acknowledged) []sdk.Stream {
	streams := map[sdk.Stream]bool{}
	for _, r := range runs {
		streams[r.stream] = true
	}
	return slices.Collect(maps.Keys(streams))
}
