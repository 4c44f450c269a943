package contract

import (
	"encoding/binary"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"github.com/twg-io/twg/host/contract/column"
	"github.com/twg-io/twg/host/contract/expr"
	"github.com/twg-io/twg/host/contract/value"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/table"
)

// builder collects the rows of one contract. The row in the making is the last
// value of each cell's buffer until it is committed or taken back.
type builder struct {
	*Contract
	upsert bool
	reader *reader
	root   *slot
	cells  []cell
	schema *arrow.Schema
	// wholeKey is what the primary key consists or is computed of.
	wholeKey []*cell
	// buffers are in the order of the schema, and end with these; other may be nil.
	buffers                                []*column.Buffer
	other, frameRows, deletes, unchangedOf *column.Buffer

	rows, deleting  int
	clean, filtered int
	// overhead is what the last stream took beyond its values.
	overhead int

	hasMore     bool
	unchanged   []byte
	leftovers   leftovers
	dialect     column.Dialect
	placeholder *placeholder
	withholding *expr.Evaluator
	scratch     value.Tree
	evaluator   *expr.Evaluator
	zoned       *expr.Evaluator // for columns with a zone, which must know whether a result is local
	direct      expr.Row
	// broken has the verdict of each rule for when it is false.
	broken []*verdict
}

// cell is a column of the row in the making.
type cell struct {
	*field
	buffer *column.Buffer
	// slot is nil unless the column points into the value. top is the first step there.
	slot, top *slot
	// err is why the cell has no value. Its buffer has a null then.
	err   error
	guard guard
}

func newBuilder(c *Contract, mode Mode, r *reader) *builder {
	b := &builder{Contract: c, upsert: mode == Upsert && c.key != nil, reader: r, root: newSlot("", ""), schema: table.Schema(c.table)}
	b.dialect.Decimals = c.spec.Decimals
	b.evaluator, b.broken = expr.NewEvaluator(b.variable), brokenRules(c.spec.Rules)
	b.zoned = expr.NewEvaluator(b.localVariable)
	if c.enveloped() {
		b.placeholder, b.withholding = r.placeholder, expr.NewEvaluator(b.withheldVariable)
	}
	if b.upsert {
		b.leftovers.kept = b.placeholder
	}
	for _, f := range c.fields {
		b.addCell(f)
	}
	b.guardCells()
	b.root.noteNested()
	if len(c.table.Columns) > len(c.fields) {
		b.other = b.addBuffer(sdk.TypeJSON)
	}
	b.frameRows, b.deletes, b.unchangedOf = b.addBuffer(sdk.TypeInt32), b.addBuffer(sdk.TypeBool), b.addBuffer(sdk.TypeBytes)
	b.direct.Variables = b.variables()
	return b
}

func (b *builder) addCell(f *field) {
	reading := f.reading
	if b.enveloped() && f.origin <= fromEnvelope && !b.isNested(f.source) {
		reading.Dialect, reading.Instants = &b.dialect, !f.inTable() || b.addedByFlattening(f.path...)
	}
	c := cell{field: f, buffer: column.New(f.Type, reading)}
	if f.origin == fromValue {
		c.slot, c.top = b.root.at(f.path...), b.root.at(f.path[:min(1, len(f.path))]...)
		c.slot.use(f.Type)
	}
	b.cells, b.buffers = append(b.cells, c), append(b.buffers, c.buffer)
}

func (b *builder) addBuffer(kind sdk.TypeKind) *column.Buffer {
	b.buffers = append(b.buffers, column.New(sdk.Type{Kind: kind}, column.Reading{}))
	return b.buffers[len(b.buffers)-1]
}

// commit finishes a row that writes.
func (b *builder) commit() {
	var other []byte
	if b.hasMore {
		other = b.leftovers.of(b.root)
	}
	if b.placeholder != nil && b.upsert && b.other != nil {
		if other != nil && b.otherUnchanged() { // for sinks that know no unchanged fields
			other = nil
			b.markUnchanged(len(b.cells))
		}
		b.markUnchangedFields()
	}
	b.endRow(other, 0)
}

// commitDelete finishes a row that deletes its key. An event time in the value counts
// only if that is a whole row: Debezium's before may have zeros beside the key.
func (b *builder) commitDelete(wholeRow bool) {
	for _, c := range b.cells {
		trusted := wholeRow || c.origin != fromValue && c.origin != fromExpr && c.fallback == nil
		if !c.inKey && (c.Name != b.spec.EventTime || !trusted) {
			c.buffer.Truncate(b.rows)
			c.buffer.AppendNull()
		}
	}
	b.deleting, b.unchanged = b.deleting+1, b.unchanged[:0]
	b.endRow(nil, 1)
}

func (b *builder) endRow(other []byte, deletes byte) {
	if b.other != nil && other != nil {
		b.other.AppendRaw(other)
	} else if b.other != nil {
		b.other.AppendNull()
	}
	b.frameRows.AppendRaw(binary.NativeEndian.AppendUint32(make([]byte, 0, 4), uint32(b.reader.row)))
	b.deletes.AppendRaw([]byte{deletes})
	b.unchangedOf.AppendRaw(b.unchanged)
	b.rows++
}

// takeBack drops the row in the making.
func (b *builder) takeBack() {
	for _, buffer := range b.buffers {
		buffer.Truncate(b.rows)
	}
}

func (b *builder) size() (size int) {
	if b.rows == 0 {
		return 0
	}
	for _, buffer := range b.buffers {
		size += buffer.Size()
	}
	return size
}

func (b *builder) encode(allocate func(size int) []byte) ([]byte, error) {
	arrays := make([]arrow.Array, len(b.buffers))
	for i, buffer := range b.buffers {
		arrays[i] = buffer.Array()
	}
	size := b.size()
	stream, err := table.Append(allocate(size+b.overhead), array.NewRecordBatch(b.schema, arrays, int64(b.rows)))
	b.overhead = max(len(stream)-size, 256*len(arrays))
	return stream, err
}

// reset keeps about the memory that the last batch needed.
func (b *builder) reset() {
	const spare = 64 << 10
	b.rows, b.deleting, b.clean, b.filtered, b.leftovers.json = 0, 0, 0, 0, nil
	for _, buffer := range b.buffers {
		used := buffer.Size()
		buffer.Truncate(0)
		buffer.Shed(8*used + spare)
	}
	b.root.fill(nil)
	b.reader.forget()
}
