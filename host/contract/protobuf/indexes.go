package protobuf

import (
	"errors"

	"google.golang.org/protobuf/encoding/protowire"
)

// smallestTag is that of field 1.
const smallestTag = 1 << 3

// Indexed reads the message indexes that follow the schema id in Confluent's
// framing, and returns the message that they name and its bytes.
//
// The indexes are zigzag numbers, but older clients for Python and .NET wrote plain
// ones. Read as zigzag those are negative, or leave an index where a tag must be.
func (f *File) Indexed(b []byte) (*Message, []byte, error) {
	if m, rest := f.follow(b, protowire.DecodeZigZag); m != nil && (len(rest) == 0 || rest[0] >= smallestTag) {
		return m, rest, nil
	}
	if m, rest := f.follow(b, func(n uint64) int64 { return int64(n) }); m != nil {
		return m, rest, nil
	}
	return nil, nil, errors.New("the record's message indexes name no message of its schema")
}

func (f *File) follow(b []byte, number func(uint64) int64) (m *Message, rest []byte) {
	next := func() int64 {
		n, size := protowire.ConsumeVarint(b)
		if size < 0 {
			return -1
		}
		b = b[size:]
		return number(n)
	}
	among, count := f.desc.Messages(), next()
	if count == 0 && among.Len() > 0 {
		return f.messages[among.Get(0).FullName()], b
	}
	for range count {
		i := next()
		if i < 0 || i >= int64(among.Len()) {
			return nil, nil
		}
		m = f.messages[among.Get(int(i)).FullName()]
		among = m.desc.Messages()
	}
	return m, b
}
