package main

import (
	"encoding/binary"
	"encoding/hex"
	"slices"

	"github.com/twmb/franz-go/pkg/kgo"
)

// protoRows encodes records as protobuf messages of the raw columns.
type protoRows struct {
	reader      *reader
	makers      map[int32]*idMaker
	row, header []byte
}

func (e *protoRows) encode(buf []byte, p poll) flight {
	f := flight{body: slices.Grow(buf, len(p.records)*(len(e.row)+16)), records: len(p.records), next: map[int32]int64{}, readAt: p.at}
	for _, r := range p.records {
		e.row = e.append(e.row[:0], r)
		f.body, f.next[r.Partition] = bytesField(f.body, 1, e.row), r.Offset+1
		r.Recycle()
	}
	return f
}

func (e *protoRows) append(b []byte, r *kgo.Record) []byte {
	b = textField(textField(textField(e.appendID(b, r), 2, e.reader.cluster), 3, e.reader.topic), 4, e.reader.incarnation)
	b = numberField(numberField(numberField(b, 5, int64(r.Partition)), 6, r.Offset), 7, r.Timestamp.UnixMilli())
	b = bytesField(bytesField(b, 8, r.Key), 9, r.Value)
	for _, h := range r.Headers {
		e.header = bytesField(textField(e.header[:0], 1, h.Key), 2, h.Value)
		b = bytesField(b, 10, e.header)
	}
	return b
}

func (e *protoRows) appendID(b []byte, r *kgo.Record) []byte {
	m := e.makers[r.Partition]
	if m == nil {
		m = newIDMaker(e.reader.cluster, e.reader.topic, e.reader.incarnation, r.Partition)
		e.makers[r.Partition] = m
	}
	id := m.id(r.Offset, r.Value)
	b = hex.AppendEncode(prefix(b, 1, 36), id[:4])
	for _, group := range [][]byte{id[4:6], id[6:8], id[8:10], id[10:]} {
		b = hex.AppendEncode(append(b, '-'), group)
	}
	return b
}

func numberField(b []byte, field byte, v int64) []byte {
	return binary.AppendUvarint(append(b, field<<3), uint64(v))
}

func prefix(b []byte, field byte, length int) []byte {
	return binary.AppendUvarint(append(b, field<<3|2), uint64(length))
}

func textField(b []byte, field byte, v string) []byte { return append(prefix(b, field, len(v)), v...) }

// bytesField leaves null out.
func bytesField(b []byte, field byte, v []byte) []byte {
	if v == nil {
		return b
	}
	return append(prefix(b, field, len(v)), v...)
}
