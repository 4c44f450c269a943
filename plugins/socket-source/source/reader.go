package source

import (
	"context"
	"crypto/tls"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twg-io/twg/plugins/socket-source/framing"
	"github.com/twg-io/twg/sdk"
)

// reader is an open source. Its goroutines, all ended by Close: serve, which
// accepts, and one or two a connection.
type reader struct {
	set    *Settings
	log    *slog.Logger
	sparse *sparse
	events sdk.Events
	limits sdk.Limits
	stream *stream
	tls    *tls.Config // nil: none

	// seats bounds connections. With resume, speaker is the one that speaks for
	// the stream.
	seats   chan struct{}
	speaker speaker
	peers   atomic.Int64 // that are being read from
	queued  atomic.Int64 // peers that wait for a seat in a drain
	cutOff  atomic.Int64 // peers that were given up on at the end

	intake    context.Context // ends with Drain or Close
	endIntake context.CancelFunc

	life    context.Context // ends with Close; it is no call's
	cancel  context.CancelFunc
	wg      sync.WaitGroup
	closing sync.Once
}

func open(set *Settings, log *slog.Logger, ev sdk.Events) (*reader, error) {
	r := &reader{
		set: set, log: log, sparse: newSparse(log), events: ev, limits: ev.Limits(),
		stream: newStream(sdk.Stream{Cluster: set.Cluster, Topic: set.Stream}), seats: make(chan struct{}, set.seats()),
	}
	if set.TLS != nil {
		var err error
		if r.tls, err = serverConfig(set.TLS, r.warn); err != nil {
			return nil, sdk.Errorf(sdk.KindFatal, "read TLS settings", "%w", err)
		}
	}
	ctx, cancel := context.WithCancel(context.Background())
	r.life, r.cancel = ctx, cancel
	r.intake, r.endIntake = context.WithCancel(ctx)
	r.wg.Go(func() { r.serve(ctx) })
	return r, nil
}

func decoderOf(set *Settings) framing.Decoder {
	switch set.Framing {
	case "syslog":
		return &framing.Syslog{Most: int(set.MaxFrameBytes), Stateless: set.Resume}
	case "length":
		return framing.Length{Most: int(set.MaxFrameBytes)}
	}
	return framing.Lines{Most: int(set.MaxFrameBytes), NUL: set.Framing == "nul"}
}

// fail ends the source, unless it is being closed.
func (r *reader) fail(err error) {
	if r.life.Err() == nil {
		r.events.Fail(err)
	}
}

// Resolve implements sdk.Reader. What peers still have to send is not known:
// the latest position is that of the next record.
func (r *reader) Resolve(_ context.Context, queries []sdk.Query) ([]sdk.Resolved, error) {
	out := make([]sdk.Resolved, len(queries))
	for i, q := range queries {
		switch {
		case q.Stream != r.stream.id:
			return nil, sdk.Errorf(sdk.KindFenced, "resolve "+q.At.String(), "%s is not assigned", q.Stream)
		case q.At != sdk.StartEarliest:
			return nil, sdk.Errorf(sdk.KindFatal, "resolve "+q.At.String(), "nobody knows what peers are going to send: begin at the earliest")
		}
		out[i] = sdk.Resolved{Stream: q.Stream}
	}
	return out, nil
}

// Start implements sdk.Reader. That the stream ends where it begins is all that
// can be said: a host that runs until it has caught up has nothing to do.
func (r *reader) Start(ctx context.Context, starts []sdk.Start) error {
	for _, s := range starts {
		if s.Position < 0 || s.Position >= sdk.MaxPosition {
			return sdk.Errorf(sdk.KindFatal, "start "+s.Stream.String(), "%d is not a position", s.Position)
		}
		if err := r.stream.begin(ctx, r.life, s); err != nil {
			return err
		}
		r.events.Lag([]sdk.Lag{{Stream: s.Stream, Run: s.Run, End: s.Position, AtMS: time.Now().UnixMilli()}})
	}
	return nil
}

// Commit implements sdk.Reader.
func (r *reader) Commit(_ context.Context, marks []sdk.Mark) []error {
	var out []error
	for i, m := range marks {
		if err := r.stream.commit(m); err != nil {
			if out == nil {
				out = make([]error, len(marks))
			}
			out[i] = err
		}
	}
	return out
}

// Drop implements sdk.Reader.
func (r *reader) Drop(ctx context.Context, runs []uint64) error { return r.stream.drop(ctx, runs) }

// Close implements sdk.Reader. Nothing is reported once it has returned.
func (r *reader) Close(context.Context) error {
	r.closing.Do(func() {
		peers := r.peers.Load()
		r.cancel()
		r.wg.Wait()
		r.sparse.flush()
		r.warnOfLoss(peers + r.cutOff.Load())
	})
	return nil
}

// warnOfLoss cannot tell how much the peers' connections still held.
func (r *reader) warnOfLoss(peers int64) {
	if unconfirmed := r.stream.unconfirmed(); !r.set.Resume && (peers > 0 || unconfirmed > 0) {
		r.log.Warn("the source ends, and what its peers sent last may be lost; stop them a moment before twg, or use resume",
			"connected", peers, "unconfirmed_records", unconfirmed)
	}
}
