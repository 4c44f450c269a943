package typedtable

import (
	"github.com/twg-io/twg/plugins/postgres/copyvalue"
	"github.com/twg-io/twg/sdk/table"
)

// segment is what the rows of one contract in a piece have in common.
type segment struct {
	piece  *Piece
	target *target
	values *table.Rows
	// columns are those of target.fields, or nil if the rows are few.
	columns []copyvalue.Column
	// stream is encoded: the origin's fields from cluster to partition, which are neighbours.
	stream []byte
}

func newSegment(p *Piece, t *target, values *table.Rows, from, to int) *segment {
	s := &segment{piece: p, target: t, values: values}
	if to-from >= len(t.fields) { // so that a row's share of their memory does not grow with the table's width
		s.columns = make([]copyvalue.Column, len(t.fields))
	}
	for i, f := range t.fields[:len(s.columns)] {
		s.columns[i] = f.encode.Bind(f.typ, values.Columns[f.source], from, to)
	}
	for _, f := range t.origins {
		if namesStream(f.source) {
			s.stream = record{Piece: p}.appendOrigin(s.stream, f.source)
		}
	}
	return s
}

func namesStream(origin int) bool { return originCluster <= origin && origin <= originPartition }
