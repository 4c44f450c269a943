package source

import (
	"context"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"golang.org/x/sync/semaphore"

	"github.com/twg-io/twg/plugins/kafka-source/login"
	"github.com/twg-io/twg/plugins/kafka-source/recordbatch"
	"github.com/twg-io/twg/sdk"
)

// reader is an open source. Its goroutines, all ended by Close: announce,
// watchMetadata, watchSeeds, reportLag, watchGroup, watchOthers, explainAssignment,
// reviewAssignment, the report of waits, the sender, and one fetchFrom a broker.
type reader struct {
	set     *Settings
	log     *slog.Logger
	sparse  sparse
	events  sdk.Events
	seeds   *seeds
	cluster *cluster
	table   *table
	commits turns
	chunks  chan chunk
	queued  atomic.Int64        // chunks that wait for the sender
	large   *semaphore.Weighted // see fetchOnce
	waits   waits
	links   links
	slack   slack
	logins  login.Watch
	// expanding lets one landmark's batch be expanded at a time.
	expanding sync.Mutex
	// client is there once connected is set, which is before any stream is offered.
	client    *kgo.Client
	connected atomic.Bool
	// joined: the group has answered this member, if only with no partitions.
	joined  atomic.Bool
	standby atomic.Bool // see watchStandby
	// generation is the last one that the table is known to be right for.
	generation atomic.Int32
	// lookedBackMS is when a look back last succeeded.
	lookedBackMS atomic.Int64
	// unknownSince has the topics that the brokers do not know. It belongs to watchMetadata.
	unknownSince map[string]time.Time

	// announcing is held while the host is told about streams, so that it
	// hears of a stream before it hears of its end.
	announcing sync.Mutex
	// firstIDs holds the id that each topic had when it was first seen. Guarded by announcing.
	firstIDs map[string][16]byte
	// hasAnnounced: the host has been given a stream. Guarded by announcing.
	hasAnnounced bool
	// told is what the host was last told about the topics: what the last survey
	// found or, where the brokers do not answer, that. silent has the topics of
	// which that is so, and why. Guarded by announcing.
	told, surveyed []sdk.Topic
	silent         map[string]string
	// missing is why topics cannot be read, as metadata had it last, and lacking
	// whether anything is not there. Guarded by announcing.
	missing map[string]error
	lacking bool
	others  *elsewhere
	// settling: a halt is near, and the host is told no more about topics. Guarded by announcing.
	settling bool

	// picked is used where the settings name partitions.
	// firstParts is how many a topic had when this source first saw it; guarded
	// by announcing.
	picked     picked
	firstParts map[string]int
	// firstDenied is when a topic was refused that had not been seen yet. Guarded by announcing.
	firstDenied map[string]time.Time

	announceWanted, metadataWanted, lagWanted, othersWanted chan struct{} // one slot each

	cancel  context.CancelFunc
	hangUp  context.CancelFunc // ends the client's requests
	wg      sync.WaitGroup
	closing sync.Once
	halting sync.Once
}

func open(set *Settings, log *slog.Logger, ev sdk.Events, listener waitListener) *reader {
	ctx, cancel := context.WithCancel(context.Background())
	r := &reader{
		set: set, log: log, events: ev,
		table: newTable(), large: semaphore.NewWeighted(set.prefetch()), commits: newTurns(),
		cluster:        &cluster{log: log, names: set.Topics, pattern: set.pattern(), denialPatience: set.denialPatience()},
		chunks:         make(chan chunk),
		announceWanted: make(chan struct{}, 1),
		metadataWanted: make(chan struct{}, 1),
		lagWanted:      make(chan struct{}, 1),
		othersWanted:   make(chan struct{}, 1),
		others:         newElsewhere(),
		firstIDs:       make(map[string][16]byte),
		cancel:         cancel,
	}
	r.seeds = newSeeds(set, &r.logins)
	r.wg.Go(func() { r.waits.report(ctx, listener) })
	r.wg.Go(func() { r.watchMetadata(ctx) })
	return r
}

func (r *reader) newSender() *sender {
	return &sender{
		table: r.table, events: r.events, limits: r.events.Limits(), maxRecord: maxRecord, settle: r.settle,
		expand: recordbatch.NewDecompressor(int(r.set.MaxBatchBytes)),
	}
}

// Resolve implements sdk.Reader.
func (r *reader) Resolve(ctx context.Context, queries []sdk.Query) ([]sdk.Resolved, error) {
	positions, err := r.resolve(ctx, queries)
	if sdk.KindOf(err) != sdk.KindRetryable {
		return positions, err
	}
	for _, q := range queries {
		if !r.table.offers(q.Stream) { // an older host has no other way to learn that
			return nil, notAssigned("resolve", q.Stream)
		}
	}
	return nil, err
}

// Start implements sdk.Reader.
func (r *reader) Start(_ context.Context, starts []sdk.Start) error {
	for _, s := range starts {
		if s.Position < 0 || s.Position >= sdk.MaxPosition {
			return sdk.Errorf(sdk.KindFatal, "start "+s.Stream.String(), "%d is not a position", s.Position)
		}
	}
	if err := r.table.start(starts, r.pasts(starts)); err != nil {
		return err
	}
	if r.table.anyRun(r.leaderless) {
		r.wantMetadata()
	}
	wake(r.lagWanted)
	return nil
}

// pasts reads the starts' cursors. A stream without one that can be read
// starts all the same; only that its log was cut while nobody read it would not
// be noticed.
func (r *reader) pasts(starts []sdk.Start) []past {
	out := make([]past, len(starts))
	for i, s := range starts {
		if s.Cursor == nil {
			continue
		}
		p, err := parsePast(s.Cursor)
		if err != nil {
			r.log.Warn("starting without a cursor", "stream", s.Stream.String(), "position", s.Position, "error", err)
		}
		out[i] = p.below(s.Position)
	}
	return out
}

// Commit implements sdk.Reader.
func (r *reader) Commit(ctx context.Context, marks []sdk.Mark) []error { return r.commit(ctx, marks) }

// Drop implements sdk.Reader.
func (r *reader) Drop(ctx context.Context, runs []uint64) error { return r.table.drop(ctx, runs) }

// Close implements sdk.Reader. Nothing is reported and no commit is sent once
// it has returned.
func (r *reader) Close(ctx context.Context) error {
	r.closing.Do(func() {
		r.cancel()
		r.halting.Do(func() {}) // what fails from here on is of no interest
		r.wg.Wait()
		r.logOpenTransactions()
		if r.connected.Load() {
			r.disconnect(ctx)
		}
	})
	return nil
}

// warn logs what may go on for long: once in ten seconds for each subject.
func (r *reader) warn(msg, subject string, args ...any) {
	leftOut, ok := r.sparse.now(msg + subject)
	if leftOut > 0 {
		args = append(args, "left_out", leftOut)
	}
	if ok {
		r.log.Warn(msg, plainValues(args)...)
	}
}

func (r *reader) wantMetadata()     { wake(r.metadataWanted) }
func (r *reader) wantAnnouncement() { wake(r.announceWanted) }

func wake(c chan struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}
