package pipeline

import (
	"fmt"
	"time"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
	"github.com/twg-io/twg/sdk/frame"
)

// simProfile is a world's workload and weather, which vary as widely as the
// faults.
type simProfile struct {
	kind               string
	storeless          bool // the sink keeps no coverage
	orderly            bool // raw has no hole below what it takes, as with twg's own sinks
	forgets            bool // the broker forgets a topic's positions with it; then raw is never restored
	limit              int  // steps of the storm
	topics, partitions int
	skew               bool // a few streams have most of the records
	gaps               int  // of 16 positions, how many have no record; 16: long gaps
	sizes              int
	batch              int64 // positions of a stream in one batch, at most
	frame              int   // bytes of a frame, about
	beat               time.Duration
	burst              int64
	idle               bool // hours of silence
	backlog            int64
	slow               time.Duration // a call takes up to that long
	lazy               time.Duration // and a secondary's write
	rare               int           // of faults
	contended          bool          // whoever works on a window may be in for something
	named              bool          // nobody shares out the streams, and the store keeps the positions
	files              bool          // the store is the real one of a Parquet directory
	violent            bool          // hosts do not live long
	sleep, lease       time.Duration
	hosts, lanes       int
	budget, buffer     int64
	windowRows         int64
	lazyPrune          bool // the broker keeps what was committed for a while
	tick               time.Duration
}

func (p simProfile) String() string {
	type plain simProfile // has no String
	return fmt.Sprintf("%+v", plain(p))
}

// pick chooses one of several values. The lock is held.
func pick[T any](s *sim, of ...T) T { return of[s.roll("profile", len(of))] }

// profile draws a world. The lock is held.
func (s *sim) profile() simProfile {
	pr := simProfile{
		limit:  pick(s, 500, 1500, 4000, 10_000),
		topics: pick(s, 1, 1, 2, 3), partitions: pick(s, 1, 2, 3, 8, 20), skew: pick(s, true, false),
		gaps: pick(s, 0, 0, 1, 6, 13, 16), sizes: pick(s, sizesTiny, sizesEmpty, sizesMixed, sizesHuge),
		batch: pick[int64](s, 1, 6, 40, 300), frame: pick(s, 500, 8000, 256<<10),
		beat: pick(s, 20*time.Millisecond, 300*time.Millisecond, 3*time.Second), burst: pick[int64](s, 1, 8, 30, 400),
		idle: pick(s, true, false, false), backlog: pick[int64](s, 30, 500, 5000),
		slow: pick(s, time.Millisecond, 50*time.Millisecond, 400*time.Millisecond), rare: pick(s, 1, 1, 3, 10),
		violent: pick(s, true, false), sleep: pick(s, 10*time.Second, time.Minute, 5*time.Minute), lease: pick(s, 2*time.Second, 20*time.Second),
		contended: pick(s, true, false, false), lazy: pick(s, time.Millisecond, 100*time.Millisecond, 10*time.Second), hosts: pick(s, 1, 2, 2, 3, 4), lanes: pick(s, 1, 1, 2, 3),
		budget: pick[int64](s, 300, 3000, 30_000, 4<<20), buffer: pick[int64](s, 300, 3000, 30_000, 4<<20),
		windowRows: pick[int64](s, 1, 10, 60, 1000, 100_000), lazyPrune: pick(s, true, false, false),
		tick: pick(s, 300*time.Millisecond, 2*time.Second, 8*time.Second),
	}
	pr.files = pick(s, true, false, false)
	pr.named = s.roll("named", 4) == 0
	pr.windowRows = max(pr.windowRows, pr.backlog/100) // or there would be little else than claims
	pr.kind = s.kind
	if pr.kind != rawFirst { // such worlds are simpler
		pr.limit = min(pr.limit, 1500)
		s.shape(&pr)
	}
	return pr
}

// What a world is about: see docs/internals/world.md.
const (
	rawFirst  = "raw-first"
	single    = "single"
	cutLogs   = "cut"
	flushing  = "flush"
	overWire  = "wire"
	onParquet = "parquet"
	churning  = "churn"
)

// kinds take turns, one a seed.
var kinds = []string{rawFirst, single, cutLogs, overWire, rawFirst, flushing, onParquet, churning}

// shape makes a world one of its kind. The lock is held.
func (s *sim) shape(pr *simProfile) {
	switch pr.kind {
	case onParquet:
		pr.lanes, pr.files, pr.limit = 0, false, 500 // a file is dear
	case single, overWire:
		pr.lanes = 0
		if pr.storeless = !pr.named && s.roll("kind", 3) == 0; pr.storeless {
			pr.files = false
		}
	case churning:
		pr.named, pr.files, pr.violent, pr.idle = false, false, false, false
		pr.hosts, pr.rare, pr.slow, pr.burst, pr.beat = max(pr.hosts, 2), 1, 400*time.Millisecond, 3, time.Second
		pr.lanes = s.roll("kind", 2)
		pr.storeless = pr.lanes == 0 && s.roll("kind", 2) == 0
	case cutLogs:
		pr.lanes, pr.named, pr.files, pr.orderly = 0, false, false, true
		pr.forgets = s.roll("kind", 3) == 0
		s.unnamed = s.roll("kind", 2) == 0
	}
}

const (
	sizesTiny = iota
	sizesEmpty
	sizesMixed
	sizesHuge
)

// simStream is a stream as raw has it, under one name.
type simStream struct {
	*simLog
	key  sdk.Stream
	name string

	rows   []uint8         // how often
	cov    coverage.Set    // all that was ever written or void: the judges go by it
	wrote  map[int64]int64 // the leader of a row, where it was not the first
	gone   int64           // what is below is really deleted
	epoch  sdk.Epoch
	holder string // who acquired last, and what raw's first hole was then
	from   int64
}

// hole is the lowest position that raw lacks and that may still come. Where the
// sink keeps no coverage nobody notes what retention has taken. The lock is held.
func (p *simStream) hole() int64 {
	if !p.s.pr.storeless {
		return p.cov.FirstHole()
	}
	all := p.cov.Clone()
	all.AddVoid(coverage.Void{Interval: coverage.Interval{Next: p.forced}, Reason: coverage.Retention})
	return all.FirstHole()
}

// mix is a number for a position, the same in each run of a seed.
func (p *simLog) mix(pos int64) uint64 {
	x := uint64(pos)*0x9e3779b97f4a7c15 ^ p.salt
	x ^= x >> 31
	x *= 0xbf58476d1ce4e5b9
	return x ^ x>>29
}

// exists reports whether there is a record at a position: markers and compacted
// records leave none.
func (p *simLog) exists(pos int64) bool {
	if pos < p.base {
		return false
	}
	if p.s.pr.gaps == 16 {
		return (pos-p.base)/25%3 != 1
	}
	return int(p.mix(pos)>>8%16) >= p.s.pr.gaps
}

func (p *simLog) size(h uint64) int {
	switch p.s.pr.sizes {
	case sizesTiny:
		return int(h % 30)
	case sizesEmpty:
		return int(h % 8 / 7)
	case sizesMixed:
		return int(h % 700)
	}
	if h%40 == 0 {
		return int(h % 40_000)
	}
	return int(h % 100)
}

// leaderBit is where a record's time says who wrote it.
const leaderBit = 48

// record fills r with what a leader wrote at a position. Null and empty are
// different.
func (p *simLog) record(pos, leader int64, r *frame.Record) {
	h := p.mix(pos ^ leader<<leaderBit)
	*r = frame.Record{Position: pos, TimestampMS: pos | leader<<leaderBit}
	switch h >> 20 % 9 {
	case 0: // null
	case 1:
		r.Value = []byte{}
	default:
		r.Value = make([]byte, p.size(h>>32))
		for i := 0; i < 8 && i < len(r.Value); i++ {
			r.Value[i] = byte(h >> (8 * i))
		}
	}
	if h>>40%3 == 0 {
		r.Key = []byte{byte(h), byte(pos)}
	}
	if h>>44%5 == 0 {
		r.Headers = append(r.Headers, frame.Header{Name: "a", Value: r.Key}, frame.Header{Name: "a", Value: []byte{}})
	}
}

// same reports whether row i is what stands, or stood, at its position.
func (p *simLog) same(v frame.View, i int, want, got *frame.Record) bool {
	v.Record(i, got)
	p.record(v.Position(i), got.TimestampMS>>leaderBit, want)
	if len(got.Headers) != len(want.Headers) || got.TimestampMS != want.TimestampMS || !alike(got.Key, want.Key) || !alike(got.Value, want.Value) {
		return false
	}
	for k, h := range got.Headers {
		if h.Name != want.Headers[k].Name || !alike(h.Value, want.Headers[k].Value) {
			return false
		}
	}
	return true
}

func alike(a, b []byte) bool { return (a == nil) == (b == nil) && string(a) == string(b) }

// has counts a row of a table by position. The lock is held.
func (p *simLog) has(rows []uint8, pos int64) int {
	if i := pos - p.base; i >= 0 && i < int64(len(rows)) {
		return int(rows[i])
	}
	return 0
}

// put sets how often a row is there. The lock is held.
func (p *simLog) put(rows *[]uint8, pos int64, n int) {
	i := pos - p.base
	for int64(len(*rows)) <= i {
		*rows = append(*rows, make([]uint8, i+1-int64(len(*rows)))...)
	}
	(*rows)[i] = uint8(min(n, 255))
}

// createTopic makes a topic's partitions. The lock is held.
func (s *sim) createTopic(name, inc string) {
	n := 1 + s.roll("profile", s.pr.partitions)
	if s.unnamed {
		inc = ""
	}
	for i := range n {
		k := sdk.Stream{Topic: name, Incarnation: inc, Partition: int32(i)}
		s.createLog(k, pick[int64](s, 0, 0, 1000, 1<<40))
	}
}

// createLog makes an empty log that begins at base. The lock is held.
func (s *sim) createLog(k sdk.Stream, base int64) *simLog {
	l := &simLog{s: s, at: k, salt: s.die("profile").Uint64(), base: base, start: base, end: base, forced: base,
		committed: sdk.NoPosition, stale: sdk.NoPosition, leads: []simLead{{0, base}}}
	s.logs = append(s.logs, l)
	l.now = s.called(k, l)
	return l
}
