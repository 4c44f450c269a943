package source

import (
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/twg-io/twg/plugins/kafka-source/recordbatch"
	"github.com/twg-io/twg/sdk"
)

// partition names what the group assigns: a topic's name, whatever topic has
// that name now.
type partition struct {
	topic string
	num   int32
}

func (p partition) String() string { return p.topic + "/" + strconv.Itoa(int(p.num)) }

// stream is an assigned partition of one incarnation of its topic.
type stream struct {
	// tenure is new each time that the partition is assigned.
	tenure  uint64
	id      sdk.Stream
	topicID [16]byte
	// parts is how many partitions the topic had when the group first read
	// it.
	parts int
	// announced: the host was told. A stream that is not announced has no
	// identity yet.
	announced bool
	leaving   bool // it is being revoked
	run       *run // nil: waits for a Start
	// name is what the host's store calls it, since it was started last.
	name sdk.Stream
}

// cutMark stands between a stream's incarnation and the number of times that
// its log was cut, where the host counts that.
const cutMark = "~"

// goesBy reports whether a name is the stream's: its own, the one under which
// it was started, or its own with a cut.
func (s *stream) goesBy(name sdk.Stream) bool {
	if name == s.id || name == s.name {
		return true
	}
	base, _, isCut := strings.Cut(name.Incarnation, cutMark)
	name.Incarnation = base
	return isCut && name == s.id
}

// run is one Start of a stream.
type run struct {
	id      uint64
	stream  sdk.Stream // as the host calls it
	topicID [16]byte
	parts   int

	// next is where the next fetch begins, epochs what is known of the records
	// before it. Both belong to whoever holds the run: a fetch that is under way
	// (busy), else the table.
	next   int64
	epochs history
	busy   bool
	// The holder's too: where it is fetched from, what the last response has left
	// in doubt, the leader epoch of the last request, and the newest one whose
	// log is known to continue what was read.
	route                    route
	doubt                    recordbatch.Doubt
	askedEpoch, checkedEpoch int32
	// refusedSince, also the holder's, is since when every answer has called next out of range.
	refusedSince time.Time
	back         lookBack
	inspected    inspected
	// passedOver: the last response had nothing of its backlog, but records of runs asked for after it.
	passedOver bool
	// unproven: the host must not be told yet that the run has nothing to read.
	unproven bool
	// retryAt keeps the run from being fetched after an error. Otherwise it is when
	// the run last moved on.
	retryAt time.Time
	// recent is the bytes of the last responses, the older ones counting less.
	recent int
	// halted: reported as a gap or ended; it is fetched no more.
	halted bool
	// over: nothing of the run may be delivered any more.
	over bool
	// sending counts deliveries that have begun.
	sending int
	// committed is the highest mark that was committed in this run.
	committed int64
	// durable is the highest that the host has asked to commit, or else the start.
	durable int64

	// sent is the position behind the last span, past what is known of the
	// records before it, and cursor says that and has to be sent. The sender's,
	// but the holder reads past.
	sent       int64
	past       atomic.Pointer[past]
	cursor     *sdk.Cursor
	cursorFrom int64 // the lowest position for the next one
}

// beginWith gives a new run what is known of the records below it.
func (x *run) beginWith(p past) {
	x.epochs, x.unproven = p.epochs, x.next > 0
	x.past.Store(&p)
	if len(p.epochs) == 0 && x.next > 0 || p.lacksLandmark() {
		x.back = lookBack{wanted: true, tries: lookBackTries}
	}
	if len(p.epochs) > 0 && strings.Contains(x.stream.Incarnation, cutMark) { // it may be stored only under the name before
		x.notePast(p, x.next)
	}
}

func (x *run) sentPast() past {
	if p := x.past.Load(); p != nil {
		return *p
	}
	return past{}
}

func (x *run) partition() partition { return partition{x.stream.Topic, x.stream.Partition} }

func (x *run) subject(kind string) subject { return subject{kind, x.partition()} }

func comparePartitions(a, b partition) int {
	if a.topic != b.topic {
		if a.topic < b.topic {
			return -1
		}
		return 1
	}
	return int(a.num) - int(b.num)
}

// notAssigned makes the host give a stream up until it is announced again. It is
// therefore only for one that has left the table, or is certain to.
func notAssigned(op string, s sdk.Stream) error {
	e := sdk.Errorf(sdk.KindFenced, op+" "+s.String(), "it is not assigned to this source (any more)")
	e.Scope = sdk.ScopeRun
	return e
}
