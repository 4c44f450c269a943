package typedtable

import (
	"cmp"
	"regexp"
	"strings"

	"github.com/apache/arrow-go/v18/arrow/array"

	"github.com/twg-io/twg/plugins/postgres/copyvalue"
	"github.com/twg-io/twg/sdk"
)

// version is what decides between two rows of one key.
type version struct {
	stream              sdk.Stream
	position, timestamp int64
	// timed says that there is an event time.
	timed       bool
	time, nanos int64
}

// timeKinds are the event times that a version can hold.
var timeKinds = []sdk.TypeKind{sdk.TypeTimestamp, sdk.TypeDate, sdk.TypeInt32, sdk.TypeInt64}

func (r row) version() version {
	rec := r.record()
	v := version{stream: rec.Stream, position: rec.position(), timestamp: rec.timestamp()}
	if len(r.target.eventTime) > 0 {
		v.time, v.nanos, v.timed = r.timeIn(r.target.eventTime[0].source)
	}
	return v
}

func (r row) timeIn(column int) (time, nanos int64, ok bool) {
	values := r.values.Columns[column]
	switch a := values.(type) {
	case *array.Timestamp:
		time, nanos = copyvalue.SplitTime(a, r.i)
	case *array.Date32:
		time = a.Value(r.i).ToTime().UnixMicro()
	case *array.Int32:
		time = int64(a.Value(r.i))
	case *array.Int64:
		time = a.Value(r.i)
	default:
		return 0, 0, false
	}
	return time, nanos, values.IsValid(r.i)
}

// follows compares by position within a stream, and by timestamp between streams.
func (v version) follows(old version) bool {
	if v.stream == old.stream {
		return v.position >= old.position
	}
	return v.timestamp > old.timestamp || v.timestamp == old.timestamp && !begunAnew(old.stream, v.stream)
}

// beginning takes apart the incarnation of a stream that was reset or cut: x~2.
var beginning = regexp.MustCompile(`(?s)^(.*?)(?:~([1-9][0-9]{0,8}))?$`)

// begunAnew reports that s is a later beginning of the earlier stream.
func begunAnew(s, earlier sdk.Stream) bool {
	if !strings.Contains(s.Incarnation, "~") {
		return false
	}
	a, b := beginning.FindStringSubmatch(s.Incarnation), beginning.FindStringSubmatch(earlier.Incarnation)
	s.Incarnation, earlier.Incarnation = a[1], b[1]
	return s == earlier && cmp.Or(len(a[2])-len(b[2]), cmp.Compare(a[2], b[2])) > 0
}

// compareTime is 0 unless both have an event time.
func (v version) compareTime(old version) int {
	if !v.timed || !old.timed {
		return 0
	}
	return cmp.Or(cmp.Compare(v.time, old.time), cmp.Compare(v.nanos, old.nanos))
}

// outranks reports that v, which arrives after old, wins against it and against every
// row that old wins against. The one does not imply the other: a row of another stream
// is compared by timestamp, and one without an event time can win where its successor loses.
func (t *target) outranks(v, old version) bool {
	switch c := v.compareTime(old); {
	case c < 0 || v.timed && !old.timed:
		return false
	case !t.tracked || c > 0 && t.eventTime[0].notNull:
		return true
	}
	return v.timed == old.timed && v.stream == old.stream && v.timestamp >= old.timestamp
}
