package infer

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/twg-io/twg/host/contract/sample"
	"github.com/twg-io/twg/host/contract/serde"
	"github.com/twg-io/twg/host/contract/spec"
	"github.com/twg-io/twg/host/contract/value"
)

// ErrHasSchema says that the records begin with the id of a schema in a registry.
var ErrHasSchema = errors.New("the records have a schema in a registry")

// maxValues bounds the memory of the decoded sample.
const maxValues = 2 << 20

// row is a decoded record.
type row struct {
	key, value value.Value
	// repeats says that it may have an earlier row's primary key.
	repeats bool
	record  *sample.Record
}

func (r *Result) decode(s *sample.Sample) (rows []row, err error) {
	decodeValue := r.chooseFormat(s)
	if !r.Contract.Format.Primitive() && 2*count(s.Records, hasSchemaID) > count(s.Records, func(r sample.Record) bool { return r.Value != nil }) {
		return nil, ErrHasSchema
	}
	r.chooseKeyFormat(s)
	for size := 0; r.Records < len(s.Records) && size < maxValues; r.Records++ {
		record, tree := s.Records[r.Records], new(value.Tree)
		if record.Value == nil {
			r.hasTombstones = true
			continue
		}
		if broken := cmp.Or(decodeValue(tree, record), tree.Err()); broken != nil {
			err = cmp.Or(err, fmt.Errorf("%s: %w", record.Where, broken))
			continue
		}
		rows, size = append(rows, row{key: r.decodeKey(record), value: tree.Root(), record: &s.Records[r.Records]}), size+len(tree.Root())
	}
	if len(rows) == 0 {
		return nil, fmt.Errorf("no record can be read as %s: %w%s", r.Contract.Format, cmp.Or(err, errors.New("all are tombstones")), r.adviceOn(s))
	}
	return rows, nil
}

func hasSchemaID(r sample.Record) bool { return len(r.Value) >= 5 && r.Value[0] == 0 }

func (r *Result) chooseFormat(s *sample.Sample) func(*value.Tree, sample.Record) error {
	values := valuesOf(s)
	if f := numberFormat(values); f != "" && slices.ContainsFunc(values, isSmall) {
		r.Contract.Format = f
		return func(t *value.Tree, r sample.Record) error { return serde.Decode(t, f, r.Value) }
	}
	delimiter, isCSV := r.csvDelimiter(s)
	if !isCSV {
		r.Contract.Format = spec.JSON
		return func(t *value.Tree, r sample.Record) error { return t.JSON(r.Value) }
	}
	var csv value.CSV
	if r.Contract.Format, r.Contract.Delimiter = spec.CSV, delimiter; delimiter != "" {
		csv.Delimiter = delimiter[0]
	}
	return func(t *value.Tree, r sample.Record) error { return csv.Decode(t, r.Columns(), r.Value) }
}

func count[T any](list []T, is func(T) bool) (n int) {
	for _, e := range list {
		if is(e) {
			n++
		}
	}
	return n
}

func all[T any](list []T, is func(T) bool) bool {
	return !slices.ContainsFunc(list, func(e T) bool { return !is(e) })
}
