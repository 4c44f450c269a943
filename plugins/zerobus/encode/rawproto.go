package encode

import (
	"encoding/binary"
	"slices"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/frame"
)

// Where a layout of the shape Raw has its fields.
const (
	rawID, rawStream, rawPosition, rawTimestamp = 0, 1, 5, 6
	rawKey, rawValue, rawHeaders                = 7, 8, 9
)

// takesAnyRecord reports whether fields are of the shape Raw, and can refuse nothing but
// a stream's name. Such rows need no cells, which would double their cost.
func takesAnyRecord(fields []field) bool {
	if len(fields) != rawHeaders+1 || fields[rawHeaders].from.Kind != typeHeaders {
		return false
	}
	open := slices.Concat(fields[rawPosition:rawHeaders], fields[rawHeaders].members[0].members)
	return !slices.ContainsFunc(open, func(f field) bool { return f.text || f.spareBits > 0 || f.NotNull && f.wire == protowire.BytesType })
}

// streamFields are those that the rows of a stream have in common, encoded.
type streamFields struct {
	layout  *Layout
	frame   frame.View
	stream  int
	encoded []byte
	err     error
}

func (e *Encoder) anyRecord(l *Layout, b *sdk.Batch, i int) ([]byte, error) {
	f, v, s := l.fields, b.Frame, &e.stream
	if k := v.StreamIndex(i); s.layout != l || s.frame != v || s.stream != k {
		s.layout, s.frame, s.stream = l, v, k
		s.encoded, s.err = appendMessage(s.encoded[:0], f[rawStream:rawPosition], e.origin.of(b, i))
	}
	formatUUID(&e.origin.id, (*[16]byte)(b.IDs[16*i:]))
	out := append(f[rawID].appendBytes(e.out[:0], e.origin.id[:]), s.encoded...)
	out = binary.AppendUvarint(f[rawPosition].appendTag(out), uint64(v.Position(i)))
	out = binary.AppendUvarint(f[rawTimestamp].appendTag(out), uint64(v.TimestampMS(i)))
	out = f[rawValue].appendBytes(f[rawKey].appendBytes(out, v.Key(i)), v.Value(i))
	e.out = f[rawHeaders].members[0].appendHeaders(out, v, i)
	return e.out, s.err
}

func (f *field) appendHeaders(dst []byte, v frame.View, i int) []byte {
	for h, end := v.Headers(i); h < end; h++ {
		dst = append(f.appendTag(dst), 0)
		start := len(dst)
		dst = appendText(f.members[0].appendTag(dst), v.HeaderName(h))
		dst = setLength(f.members[1].appendBytes(dst, v.HeaderValue(h)), start)
	}
	return dst
}

// appendBytes leaves null out.
func (f *field) appendBytes(dst, b []byte) []byte {
	if b == nil {
		return dst
	}
	return append(binary.AppendUvarint(f.appendTag(dst), uint64(len(b))), b...)
}
