package value

import (
	"math"
	"strconv"
	"unicode/utf8"
	"unsafe"

	"github.com/twg-io/twg/sdk"
)

// Tree builds a Value. It copies none of the bytes that it is given.
type Tree struct {
	// Schema is the full name of the record or message, in formats that have one.
	Schema string

	nodes []node
	// arena holds text that the record does not have byte for byte.
	arena []byte
	name  string
	// last is where the value that was finished last begins.
	last    int
	err     error
	assumed []assumed
	// These outlast a Reset.
	guesses []guess
	habit   habit
}

// A tree keeps this much for the next record; one huge record must not pin its memory.
const keptNodes, keptBytes = 1 << 14, 1 << 20

// Reset empties t.
func (t *Tree) Reset() {
	if cap(t.nodes) > keptNodes || cap(t.arena) > keptBytes {
		t.nodes, t.arena, t.assumed = nil, nil, nil
	}
	t.assumed = t.assumed[:0]
	t.nodes, t.arena, t.Schema, t.name, t.err = t.nodes[:0], t.arena[:0], "", "", nil
}

// Root is the value that was added.
func (t *Tree) Root() Value { return t.nodes }

// Err reports that something was added which is no valid value.
func (t *Tree) Err() error { return t.err }

// Full tells a decoder to give up with ErrTooLarge.
func (t *Tree) Full() bool { return len(t.nodes) >= MaxValues }

// Name names the next value.
func (t *Tree) Name(name string) { t.name = t.checked(name) }

func (t *Tree) add(n node) {
	n.name, t.name, t.last = t.name, "", len(t.nodes)
	t.nodes = append(t.nodes, n)
}

func (t *Tree) checked(s string) string {
	if !utf8.ValidString(s) {
		t.err = errEncoding
	}
	return s
}

func (t *Tree) Null()             { t.add(node{kind: Null}) }
func (t *Tree) Int(n int64)       { t.add(node{kind: Number, n: n, small: true}) }
func (t *Tree) Float32(f float32) { t.float(float64(f), 32) }
func (t *Tree) Float64(f float64) { t.float(f, 64) }
func (t *Tree) String(s string)   { t.add(node{kind: String, text: t.checked(s)}) }
func (t *Tree) Text(b []byte)     { t.String(view(b)) }
func (t *Tree) Bytes(b []byte)    { t.add(node{kind: Bytes, text: view(b)}) }
func (t *Tree) Date(days int64)   { t.add(node{kind: Date, n: days}) }

func (t *Tree) float(f float64, bits int32) {
	t.add(node{kind: Float, n: int64(math.Float64bits(f)), aux: bits})
}

func (t *Tree) Bool(b bool) {
	t.add(node{kind: Bool})
	if b {
		t.nodes[t.last].n = 1
	}
}

func (t *Tree) Uint(n uint64) {
	if n <= math.MaxInt64 {
		t.Int(int64(n))
	} else {
		t.add(node{kind: Number, text: strconv.FormatUint(n, 10)})
	}
}

// Retyped adds what one version of a schema calls a string and another bytes. Either
// kind of column takes it as it is.
func (t *Tree) Retyped(b []byte, asText bool) {
	t.add(node{kind: Bytes, text: view(b), n: 1})
	if asText && utf8.Valid(b) {
		t.nodes[t.last].kind = String
	}
}

// UUID adds 16 bytes as a UUID, and any other number of them as bytes.
func (t *Tree) UUID(b []byte) {
	t.Bytes(b)
	if len(b) == 16 {
		t.nodes[t.last].kind = UUID
	}
}

// Time adds a time of day, counted from midnight.
func (t *Tree) Time(n int64, unit sdk.TimeUnit) {
	t.Timestamp(n, unit, false)
	t.nodes[t.last].kind = Time
}

// Timestamp adds a time that is counted from 1970.
func (t *Tree) Timestamp(n int64, unit sdk.TimeUnit, local bool) {
	per := PerSecond(unit)
	t.Instant(n/per, n%per*(1e9/per))
	t.nodes[t.last].local = local
}

// LocalTime adds a Timestamp that is in no particular zone.
func (t *Tree) LocalTime(sec, nanos int64) {
	t.Instant(sec, nanos)
	t.nodes[t.last].local = true
}

// Instant adds a Timestamp that is not local.
func (t *Tree) Instant(sec, nanos int64) {
	sec, nanos = sec+nanos/1e9, nanos%1e9
	if nanos < 0 {
		sec, nanos = sec-1, nanos+1e9
	}
	t.add(node{kind: Timestamp, n: sec, aux: int32(nanos)})
}

// PerSecond is how many of a unit make a second.
func PerSecond(unit sdk.TimeUnit) int64 {
	switch unit {
	case sdk.Milliseconds:
		return 1e3
	case sdk.Microseconds:
		return 1e6
	case sdk.Nanoseconds:
		return 1e9
	}
	return 1
}

// BeginObject and BeginList return what End needs.
func (t *Tree) BeginObject() int { return t.begin(Object) }
func (t *Tree) BeginList() int   { return t.begin(List) }

func (t *Tree) begin(kind Kind) int {
	t.add(node{kind: kind, n: 1})
	return t.last
}

// End closes an object or list.
func (t *Tree) End(at int) { t.nodes[at].n, t.last = int64(len(t.nodes)-at), at }

func view(b []byte) string { return unsafe.String(unsafe.SliceData(b), len(b)) }
