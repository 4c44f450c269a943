package encode

import (
	"time"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/frame"
)

// Headers have kinds of their own because, unlike a contract's lists, they cannot
// be written as JSON text.
const (
	typeHeaders sdk.TypeKind = "a list of headers"
	typeHeader  sdk.TypeKind = "a header"
)

func column(name string, kind sdk.TypeKind) sdk.Column {
	return sdk.Column{Name: name, Type: sdk.Type{Kind: kind}, Nullable: true}
}

// origin is the columns that say where a record came from.
func origin(prefix string) []sdk.Column {
	return []sdk.Column{
		column("_twg_record_id", sdk.TypeUUID), column(prefix+"cluster", sdk.TypeString), column(prefix+"topic", sdk.TypeString),
		column(prefix+"incarnation", sdk.TypeString), column(prefix+"partition", sdk.TypeInt32),
		column(prefix+"position", sdk.TypeInt64), column(prefix+"timestamp_ms", sdk.TypeInt64),
	}
}

// Raw is the shape of whole records.
func Raw() Shape {
	headers := column("headers", typeHeaders)
	headers.Type.Elem = &sdk.Type{Kind: typeHeader, Fields: []sdk.Column{column("name", sdk.TypeBytes), column("value", sdk.TypeBytes)}}
	return Shape{Columns: append(origin(""), column("key", sdk.TypeBytes), column("value", sdk.TypeBytes), headers)}
}

// Refused is the shape of whole records with the reason why they became no rows.
func Refused() Shape {
	at := sdk.Column{Name: "refused_at", Type: sdk.Type{Kind: sdk.TypeTimestamp, Unit: sdk.Microseconds}, Nullable: true}
	return Shape{Columns: append(Raw().Columns, at, column("contract", sdk.TypeString), column("contract_version", sdk.TypeString),
		column("reason", sdk.TypeString), column("rule", sdk.TypeString), column("detail", sdk.TypeString))}
}

// Encoder is the scratch memory of one goroutine. What it returns is valid until
// its next call, and an error means that the table cannot hold the record.
type Encoder struct {
	row, headers, pairs []cell
	id                  [36]byte
	stream              streamCells
	out                 []byte
}

// Raw encodes row i of a frame for a layout of the shape Raw.
func (e *Encoder) Raw(l *Layout, b *sdk.Batch, i int) ([]byte, error) {
	e.setRecord(b, i)
	return e.finish(l)
}

// Refused encodes a record for a layout of the shape Refused.
func (e *Encoder) Refused(l *Layout, b *sdk.Batch, r sdk.Refusal, version string, at time.Time) ([]byte, error) {
	e.setRecord(b, r.Row)
	e.row = append(e.row, cell{n: at.UnixMicro()}, cell{s: r.Contract}, cell{s: version}, cell{s: string(r.Reason)}, cell{s: r.Rule}, cell{s: r.Detail})
	return e.finish(l)
}

func (e *Encoder) finish(l *Layout) (_ []byte, err error) {
	e.out, err = l.append(e.out[:0], e.row)
	return e.out, err
}

func (e *Encoder) setRecord(b *sdk.Batch, i int) {
	e.row = e.row[:0]
	e.addOrigin(b, i)
	f := b.Frame
	e.row = append(e.row, bytesCell(f.Key(i)), bytesCell(f.Value(i)), e.headerCell(f, i))
}

func (e *Encoder) addOrigin(b *sdk.Batch, i int) {
	f := b.Frame
	id := bytesCell(formatUUID(&e.id, b.ID(i)))
	id.utf8 = true
	e.row = append(append(e.row, id), e.stream.of(f, f.StreamIndex(i))...)
	e.row = append(e.row, cell{n: f.Position(i)}, cell{n: f.TimestampMS(i)})
}

// streamCells remembers the last stream, so that its names are not checked for every row.
type streamCells struct {
	frame frame.View
	index int
	cells [4]cell
}

func (c *streamCells) of(f frame.View, index int) []cell {
	if c.frame != f || c.index != index {
		s := f.Stream(index)
		*c = streamCells{f, index, [4]cell{textCell(s.Cluster), textCell(s.Topic), textCell(s.Incarnation), {n: int64(s.Partition)}}}
	}
	return c.cells[:]
}

func (e *Encoder) headerCell(f frame.View, i int) cell {
	e.headers, e.pairs = e.headers[:0], e.pairs[:0]
	for h, end := f.Headers(i); h < end; h++ {
		e.pairs = append(e.pairs, cell{s: f.HeaderName(h)}, bytesCell(f.HeaderValue(h)))
		e.headers = append(e.headers, cell{items: e.pairs[len(e.pairs)-2:]})
	}
	return cell{items: e.headers}
}

func formatUUID(dst *[36]byte, id [16]byte) []byte {
	const digits = "0123456789abcdef"
	dst[8], dst[13], dst[18], dst[23] = '-', '-', '-', '-'
	for i, at := range [16]uint8{0, 2, 4, 6, 9, 11, 14, 16, 19, 21, 24, 26, 28, 30, 32, 34} {
		dst[at], dst[at+1] = digits[id[i]>>4], digits[id[i]&15]
	}
	return dst[:]
}
