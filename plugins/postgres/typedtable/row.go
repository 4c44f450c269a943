package typedtable

import (
	"encoding/binary"
	"fmt"

	"github.com/twg-io/twg/plugins/postgres/copyvalue"
)

var be = binary.BigEndian

// originColumns say which record a row was made of. A table need not have them.
var originColumns = [...]struct{ name, typ string }{
	originID:          {"_twg_record_id", "uuid"},
	originCluster:     {"_twg_cluster", "text"},
	originTopic:       {"_twg_topic", "text"},
	originIncarnation: {"_twg_incarnation", "text"},
	originPartition:   {"_twg_partition", "integer"},
	originPosition:    {"_twg_position", "bigint"},
	originTimestamp:   {"_twg_timestamp_ms", "bigint"},
}

const (
	originID = iota
	originCluster
	originTopic
	originIncarnation
	originPartition
	originPosition
	originTimestamp
)

// record refers to a row of a frame.
type record struct {
	*Piece
	at int
}

func (r record) id() [16]byte     { return r.Batch.ID(r.at) }
func (r record) position() int64  { return r.Batch.Frame.Position(r.at) }
func (r record) timestamp() int64 { return r.Batch.Frame.TimestampMS(r.at) }

// row refers to a clean row. A record that changes a key has two.
type row struct {
	*segment
	i int
}

func (r row) record() record { return record{r.piece, r.values.FrameRow(r.i)} }
func (r row) deletes() bool  { return r.values.Deletes(r.i) }
func (r row) partial() bool  { return r.values.Partial(r.i) }

// looksUp reports that r's statement searches for the stored row, instead of conflicting with it.
func (r row) looksUp() bool { return r.deletes() || r.partial() }

func (r row) keepsWhole(column int) bool {
	return r.values.Unchanged(r.i, column) && (column < len(r.values.Columns)-1 || len(r.values.UnchangedFields(r.i)) == 0)
}

// appendTo appends the fields that target.inputs names, each with its length.
func (r row) appendTo(dst []byte) ([]byte, error) {
	dst, err := r.appendValues(dst)
	if err != nil {
		return dst, err
	}
	dst = r.appendOrigins(dst)
	if r.target.upsert {
		dst = r.appendUnchangedFields(r.appendUnchanged(r.appendDeletes(dst)))
	}
	return dst, nil
}

func (r row) appendValues(dst []byte) (_ []byte, err error) {
	if r.columns == nil {
		return r.appendFields(dst, r.target.fields)
	}
	for i := range r.columns {
		if dst, err = r.columns[i].Field(dst, r.i); err != nil {
			return dst, &misfitError{r.target.fields[i].column, err}
		}
	}
	return dst, nil
}

func (r row) appendFields(dst []byte, fields []field) (_ []byte, err error) {
	for _, f := range fields {
		if dst, err = f.encode.Field(dst, r.values.Columns[f.source], r.i); err != nil {
			return dst, &misfitError{f.column, err}
		}
	}
	return dst, nil
}

func (r row) appendOrigins(dst []byte) []byte {
	rec, stream := r.record(), r.stream
	for i := range r.target.origins {
		if which := r.target.origins[i].source; !namesStream(which) {
			dst = rec.appendOrigin(dst, which)
		} else if stream != nil {
			dst, stream = append(dst, stream...), nil
		}
	}
	return dst
}

func (r record) appendOrigin(dst []byte, which int) []byte {
	switch which {
	case originID:
		return appendSized(dst, r.Batch.IDs[16*r.at:][:16])
	case originCluster:
		return appendSized(dst, r.Stream.Cluster)
	case originTopic:
		return appendSized(dst, r.Stream.Topic)
	case originIncarnation:
		return appendSized(dst, r.Stream.Incarnation)
	case originPartition:
		return be.AppendUint32(be.AppendUint32(dst, 4), uint32(r.Stream.Partition))
	case originPosition:
		return be.AppendUint64(be.AppendUint32(dst, 8), uint64(r.position()))
	}
	return be.AppendUint64(be.AppendUint32(dst, 8), uint64(r.timestamp()))
}

func (r row) appendDeletes(dst []byte) []byte {
	if r.deletes() {
		return appendSized(dst, "\x01")
	}
	return appendSized(dst, "\x00")
}

// appendUnchanged appends a bit for each column of the contract, or null.
func (r row) appendUnchanged(dst []byte) []byte {
	if !r.partial() {
		return append(dst, copyvalue.Null...)
	}
	bits := make([]byte, len(r.values.Columns)/8+1)
	for c := range r.values.Columns {
		if r.keepsWhole(c) {
			bits[c/8] |= 1 << (c % 8)
		}
	}
	return appendSized(dst, bits)
}

func (r row) appendUnchangedFields(dst []byte) []byte {
	if names := r.values.UnchangedFields(r.i); len(names) > 0 {
		return appendSized(dst, names)
	}
	return append(dst, copyvalue.Null...)
}

func appendSized[T string | ~[]byte](dst []byte, value T) []byte {
	return append(be.AppendUint32(dst, uint32(len(value))), value...)
}

// misfitError is about a value that its column cannot hold exactly.
type misfitError struct {
	column *column
	err    error
}

func (e *misfitError) Error() string {
	return fmt.Sprintf("column %q is %s and %v", e.column.name, e.column.declared, e.err)
}
