package pipeline

import (
	"errors"
	"fmt"

	"github.com/twg-io/twg/host/typed"
	"github.com/twg-io/twg/sdk"
)

// Gate is Sink for whoever opens a session: it takes raw batches even if it is typed.
func (c *Config) Gate() sdk.Sink {
	return c.Tables.Wrap(c.Sink, typed.Use{Path: typed.Gating, Room: c.MemoryBudget})
}

// liveSink is the same for a secondary's lane.
func (p *Pipeline) liveSink(s Secondary) sdk.Sink {
	return s.Tables.Wrap(s.Sink, typed.Use{Path: typed.Live, Room: orDefault(s.Buffer, DefaultLaneBuffer), Alarm: p.loud})
}

// recoverySink is the same for recovery, which is the live path of a sink that upserts.
func (p *Pipeline) recoverySink(s Secondary) sdk.Sink {
	use := typed.Use{Path: typed.Rebuild, Room: p.cfg.Recovery.Budget, Alarm: p.loud}
	if s.Caps.Upserts {
		use.Path = typed.Live
	}
	return s.Tables.Wrap(s.Recovery, use)
}

func (s Secondary) attempts() int {
	return s.Tables.Attempts(orDefault(s.Attempts, DefaultLaneAttempts))
}

// haltForRefusals halts if that is why a session has ended.
func (p *Pipeline) haltForRefusals(err error) bool {
	if e, ok := errors.AsType[*typed.RecordError](err); ok {
		p.haltRecord(e.Stream, e.Position, e.Why+". This sink cannot keep refused records: mend the contract, or")
		return true
	}
	e, ok := errors.AsType[*typed.ShareError](err)
	if ok {
		p.halt(fmt.Errorf("pipeline %q halts: %w. Mend the contract or the producer. To go on and keep such records as refused, run twg run with --accept-refused", p.cfg.Name, e))
	}
	return ok
}

// pauseForSchema stops reading a stream that waits for a schema, whose records would
// otherwise fill the budget of all streams. It starts again once the schema is there.
func (p *Pipeline) pauseForSchema(o *sdk.Outcome) {
	st, fetch := p.byRun[o.Run], p.cfg.Tables.Waiting(o.Stream)
	if st == nil || fetch == nil || p.cfg.SourceCaps.Origin != sdk.OriginReplayable {
		return
	}
	st.startErr = fetch
	p.startAgainAfter(st, true, fetch.Done()) // the source may lose the stream meanwhile
}

// schemaWait is the longest wait of a sink's streams for a schema.
func schemaWait(t *typed.Tables, lane string) Wait {
	if f := t.LongestWait(); f != nil {
		return Wait{Part: PartSink, Lane: lane, Reason: fmt.Sprintf("%s is %v", f.Stream, f), Since: f.Since}
	}
	return Wait{}
}
