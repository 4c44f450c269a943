package contract

import (
	"github.com/twg-io/twg/host/contract/value"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/frame"
)

// record is the row of the frame that is being converted.
type record struct {
	frame   frame.View
	row     int
	payload []byte
	// serial tells a reader that what it decoded is out of date.
	serial uint64
}

func (r *record) moveTo(row int) {
	r.row, r.payload = row, r.frame.Value(row)
	r.serial++
}

func (r *record) stream() sdk.Stream { return r.frame.Stream(r.frame.StreamIndex(r.row)) }

// header is the last of that name, or nil.
func (r *record) header(name string) []byte {
	for from, h := r.frame.Headers(r.row); h > from; h-- {
		if r.frame.HeaderName(h-1) == name {
			return r.frame.HeaderValue(h - 1)
		}
	}
	return nil
}

// addFact adds what the frame says about the record, for a column of the given kind.
func (r *record) addFact(t *value.Tree, s source, kind sdk.TypeKind) {
	switch s.origin {
	case fromHeader:
		addPlain(t, r.header(s.path[0]), kind)
	case fromTopic:
		t.String(r.stream().Topic)
	case fromPartition:
		t.Int(int64(r.stream().Partition))
	case fromPosition:
		t.Int(r.frame.Position(r.row))
	case fromTimestamp:
		r.addTimestamp(t, kind)
	}
}

func (r *record) addTimestamp(t *value.Tree, kind sdk.TypeKind) {
	switch ms := r.frame.TimestampMS(r.row); {
	case ms == -1, ms == 0 && r.frame.TimestampKind(r.row) == frame.TimestampNone: // the record has none
	default:
		addMilliseconds(t, ms, kind)
	}
}

func addMilliseconds(t *value.Tree, ms int64, kind sdk.TypeKind) {
	if kind == sdk.TypeTimestamp {
		t.Timestamp(ms, sdk.Milliseconds, false)
	} else {
		t.Int(ms)
	}
}

func addPlain(t *value.Tree, b []byte, kind sdk.TypeKind) {
	switch {
	case b == nil:
	case kind == sdk.TypeBytes || kind == sdk.TypeUUID && len(b) == 16:
		t.Bytes(b)
	default:
		t.Plain(b)
	}
}

func (r *record) addHeaders(t *value.Tree) {
	defer t.End(t.BeginObject())
	for h, end := r.frame.Headers(r.row); h < end; h++ {
		t.Name(r.frame.HeaderName(h))
		t.Plain(r.frame.HeaderValue(h))
	}
}
