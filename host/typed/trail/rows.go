package trail

import (
	"time"

	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/table"
)

// rows collects the entries of one batch.
type rows struct {
	trail   Trail
	now     time.Time
	builder *array.RecordBuilder // nil until there is an entry
	entry   Entry
}

func (t Trail) newRows() *rows { return &rows{trail: t, now: time.Now()} }

// add copies an entry that belongs to a row of the frame.
func (r *rows) add(frameRow int, e Entry) {
	if r.builder == nil {
		r.builder = array.NewRecordBuilder(memory.DefaultAllocator, table.Schema(r.trail.Contract()))
	}
	e.Pipeline, e.RecordedAt = r.trail.Pipeline, r.now
	r.entry = e // so that no entry escapes to the heap
	for i, c := range r.trail.columns() {
		c.write(r.builder.Field(i), &r.entry)
	}
	trailing := r.builder.Fields()[len(r.trail.columns()):]
	trailing[0].(*array.Int32Builder).Append(int32(frameRow))
	trailing[1].AppendEmptyValue()
	trailing[2].AppendEmptyValue()
}

func (r *rows) finish() (*sdk.Typed, error) {
	if r.builder == nil {
		return &sdk.Typed{}, nil
	}
	stream, err := table.Append(nil, r.builder.NewRecordBatch())
	return &sdk.Typed{Tables: []sdk.TableRows{{Contract: r.trail.Contract().Name, Arrow: stream}}}, err
}
