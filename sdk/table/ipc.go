package table

import (
	"bytes"
	"errors"
	"fmt"
	"slices"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/ipc"

	"github.com/twg-io/twg/sdk"
)

// Append appends rec to dst in the form of sdk.TableRows.Arrow.
func Append(dst []byte, rec arrow.RecordBatch) ([]byte, error) {
	buf := bytes.NewBuffer(dst)
	w := ipc.NewWriter(buf, ipc.WithSchema(rec.Schema()))
	err := errors.Join(w.Write(rec), w.Close())
	return buf.Bytes(), err
}

// Open returns the clean rows of b, checked against the contracts of Configure.
func Open(contracts []sdk.Contract, b *sdk.Batch) ([]*Rows, error) {
	if b.Typed == nil {
		return nil, sdk.Errorf(sdk.KindFatal, "read typed rows", "the batch is raw")
	}
	out := make([]*Rows, len(b.Typed.Tables))
	for i, t := range b.Typed.Tables {
		var err error
		if out[i], err = open(contracts, t, b.Frame.NumRecords()); err != nil {
			return nil, sdk.Errorf(sdk.KindFatal, "read typed rows", "contract %q: %w", t.Contract, err)
		}
	}
	return out, nil
}

func open(contracts []sdk.Contract, t sdk.TableRows, records int) (*Rows, error) {
	i := slices.IndexFunc(contracts, func(c sdk.Contract) bool { return c.Name == t.Contract })
	if i < 0 {
		return nil, errors.New("the sink was not configured with it")
	}
	rec, err := read(t.Arrow, Schema(contracts[i]))
	if err != nil {
		return nil, err
	}
	rows := NewRows(&contracts[i], rec)
	return rows, checkOrder(rows.frameRows, records)
}

func read(stream []byte, schema *arrow.Schema) (rec arrow.RecordBatch, err error) {
	defer func() {
		if p := recover(); p != nil { // Arrow trusts the offsets in its metadata
			err = fmt.Errorf("the Arrow stream is damaged: %v", p)
		}
	}()
	r, err := ipc.NewReaderFromMessageReader(&messages{stream}, ipc.WithSchema(schema))
	if err != nil {
		return nil, err
	}
	return r.Read()
}

// checkOrder allows a record several rows: a change of key deletes one and writes one.
func checkOrder(rows []int32, records int) error {
	if n := len(rows); n > 0 && (rows[0] < 0 || int(rows[n-1]) >= records || !slices.IsSorted(rows)) {
		return fmt.Errorf("the rows are not in the order of the frame's %d records", records)
	}
	return nil
}
