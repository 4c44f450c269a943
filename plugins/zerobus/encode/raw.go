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
	origin              originCells
	stream              streamFields
	out                 []byte
}

// Raw encodes row i of a frame for a layout of the shape Raw.
func (e *Encoder) Raw(l *Layout, b *sdk.Batch, i int) ([]byte, error) {
	if l.takesAnyRecord {
		return e.anyRecord(l, b, i)
	}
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
	e.row = append(e.row[:0], e.origin.of(b, i)...)
	content := extend(&e.row, 3)
	content[0].setBytes(b.Frame.Key(i))
	content[1].setBytes(b.Frame.Value(i))
	content[2].items = e.headerCells(b.Frame, i)
}

func (e *Encoder) headerCells(f frame.View, i int) []cell {
	e.headers, e.pairs = e.headers[:0], e.pairs[:0]
	for h, end := f.Headers(i); h < end; h++ {
		pair := extend(&e.pairs, 2)
		pair[0].s = f.HeaderName(h)
		pair[1].setBytes(f.HeaderValue(h))
		extend(&e.headers, 1)[0].items = pair
	}
	return e.headers
}

// extend appends n zero cells and returns them. Filling them in place is much faster
// than appending their values.
func extend(cells *[]cell, n int) []cell {
	*cells = append(*cells, make([]cell, n)...)
	return (*cells)[len(*cells)-n:]
}
