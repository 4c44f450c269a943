// Package typed stands between a typed sink and whoever writes raw batches to it.
// The gating path, live lanes, recovery and retries all write through it, so a
// rebuilt table equals a live one.
//
// It sees contracts through an interface only, so its importers link neither Arrow
// nor CEL.
package typed

import (
	"cmp"
	"context"
	"log/slog"

	"github.com/twg-io/twg/sdk"
)

// Config describes one typed sink of a pipeline.
type Config struct {
	Name      string
	Caps      sdk.Capabilities
	Contracts Contracts
	// MaxRefusedPercent bounds the share of refused live records; 100 is no bound.
	MaxRefusedPercent float64
	Logger            *slog.Logger
	// Recast is set for a quarantine or an audit trail, Indivisible as in its contract.
	Recast      Recast
	Indivisible bool
}

// Tables is what all sessions with one typed sink share. It is safe for concurrent
// use. A nil *Tables stands for a raw sink in all methods but Counts and Retry.
type Tables struct {
	cfg     Config
	totals  totals
	share   share
	whole   wholeFrames
	fetches fetches
}

// New returns the state of a sink that was not written to yet. Close it.
func New(cfg Config) *Tables {
	t := &Tables{cfg: cfg}
	t.totals.log, t.totals.counts = cfg.Logger.With("sink", cfg.Name), map[Tally]int64{}
	t.totals.whereToLook = cmp.Or(cfg.Caps.RefusedIn, "twg refused list")
	t.share.limit = cfg.MaxRefusedPercent
	t.fetches.contracts, t.fetches.byStream = cfg.Contracts, map[sdk.Stream]*Fetch{}
	return t
}

// Close stops fetching schemas. All sessions must have ended.
func (t *Tables) Close() {
	if t != nil {
		t.fetches.close()
	}
}

// Path is the way by which records come to the sink.
type Path uint8

const (
	// Gating records have no other home, so too many refusals halt.
	Gating Path = iota
	// Live records are in raw too, so too many refusals are an alarm.
	Live
	// Rebuild brings old records, which say nothing about the producers of today.
	Rebuild
	// Retry brings records that the sink keeps as refused.
	Retry
)

// Use says who writes.
type Use struct {
	Path Path
	// Room bounds the bytes of typed batches that the sink has not answered, which
	// may be far more than their records had. It is sdk.SinkCredit at least.
	Room int64
	// Alarm is needed on the path Live.
	Alarm func(string)
	// Hold may be set on the path Gating.
	Hold Hold
	// Upcoming, if set, returns the spans that will be written next, in their order.
	Upcoming func(most int) []sdk.Span
}

// Wrap returns a sink that takes raw batches. It has none of the optional
// interfaces of sink: ask that for coverage.
func (t *Tables) Wrap(sink sdk.Sink, use Use) sdk.Sink {
	if t == nil {
		return sink
	}
	use.Room = max(use.Room, sdk.SinkCredit)
	return wrapped{sink, t, use}
}

type wrapped struct {
	sdk.Sink
	tables *Tables
	use    Use
}

func (s wrapped) Open(ctx context.Context, ses sdk.Session) (sdk.Writer, error) {
	w := newWriter(s.tables, s.use, ses)
	w.borders = newBorders(&s.tables.cfg, s.Sink, s.use)
	ses.Report, ses.Flushed, ses.Granularity = w.receipt, w.flushed, sdk.GranularityBatch
	var err error
	if w.sink, err = s.Sink.Open(ctx, ses); err != nil {
		return nil, err
	}
	return w, nil
}
