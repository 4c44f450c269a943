// Package recordbatch reads Kafka's record batches (message format 2) as they
// come out of a Fetch response: one batch at a time, without an allocation a
// record.
package recordbatch

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"math"
)

const (
	// headerLen is the length of a batch up to its first record.
	headerLen = 61
	// prefixLen is the first offset and the length, which the length itself
	// does not count.
	prefixLen = 12
	magicAt   = 16
	crcAt     = 17
	crcFrom   = 21
)

// ErrPartial says that the bytes end within a batch: a broker cuts off a
// response at its size limit.
var ErrPartial = errors.New("the batch is cut off")

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// Batch is one record batch. It refers to the bytes that it was read from.
type Batch struct {
	// First is the position of the batch's first record, as it was produced;
	// compaction may have removed that record.
	First int64
	// Next is the position behind the batch, also behind what compaction
	// removed from its end.
	Next int64
	// LeaderEpoch is that of the leader which appended the batch.
	LeaderEpoch int32
	ProducerID  int64
	// Records counts the records that Payload holds.
	Records int
	// Len is the batch's length in bytes, header and all.
	Len int
	// Payload is the records, compressed by Codec.
	Payload []byte

	attributes     int16
	firstTimestamp int64
	maxTimestamp   int64
}

// Codec is the number of the compression that Payload has; 0: none.
func (b *Batch) Codec() int8 { return int8(b.attributes & 7) }

// MayHaveShifted reports whether compaction may have changed the timestamps, given the first record that is left.
// Redpanda adds that record's delta to the batch's base, and leaves the deltas as they are.
func (b *Batch) MayHaveShifted(first *Record) bool {
	return int64(b.Records) != b.Next-b.First && !b.LogAppendTime() && !b.hasDeleteHorizon() && first.TimestampMS != b.firstTimestamp
}

// LogAppendTime reports whether the broker set the timestamps.
func (b *Batch) LogAppendTime() bool { return b.attributes&8 != 0 }

// Transactional reports whether the batch belongs to a transaction.
func (b *Batch) Transactional() bool { return b.attributes&16 != 0 }

// Control reports whether the batch is a transaction marker.
func (b *Batch) Control() bool { return b.attributes&32 != 0 }

// hasDeleteHorizon reports whether Kafka's cleaner has chosen the base of the timestamps.
func (b *Batch) hasDeleteHorizon() bool { return b.attributes&64 != 0 }

// Read reads the batch at the start of in and returns it with what follows.
func Read(in []byte) (Batch, []byte, error) {
	b, err := header(in)
	if err != nil {
		return Batch{}, nil, err
	}
	raw := in[:b.Len]
	if got, want := crc32.Checksum(raw[crcFrom:], castagnoli), binary.BigEndian.Uint32(raw[crcAt:]); got != want {
		return Batch{}, nil, fmt.Errorf("read batch at offset %d: its checksum is %08x, its bytes have %08x", b.First, want, got)
	}
	return b, in[b.Len:], nil
}

// Split is Read without the checksum, for batches that a Scan has trusted.
func Split(in []byte) (Batch, []byte, error) {
	b, err := header(in)
	return b, in[b.Len:], err
}

func header(in []byte) (Batch, error) {
	if len(in) <= magicAt {
		return Batch{}, ErrPartial
	}
	first, length := int64(binary.BigEndian.Uint64(in)), int64(int32(binary.BigEndian.Uint32(in[8:])))
	if in[magicAt] != 2 {
		_, _, err := oldMessage(in)
		return Batch{}, err
	}
	if length < headerLen-prefixLen {
		return Batch{}, fmt.Errorf("read batch at offset %d: a length of %d bytes is shorter than its header", first, length)
	}
	if int64(len(in)) < length+prefixLen {
		return Batch{}, ErrPartial
	}
	b := Batch{
		First:          first,
		Next:           first + int64(int32(binary.BigEndian.Uint32(in[23:]))) + 1,
		LeaderEpoch:    int32(binary.BigEndian.Uint32(in[12:])),
		attributes:     int16(binary.BigEndian.Uint16(in[21:])),
		firstTimestamp: int64(binary.BigEndian.Uint64(in[27:])),
		maxTimestamp:   int64(binary.BigEndian.Uint64(in[35:])),
		ProducerID:     int64(binary.BigEndian.Uint64(in[43:])),
		Records:        int(int32(binary.BigEndian.Uint32(in[57:]))),
		Len:            int(length + prefixLen),
	}
	b.Payload = in[headerLen:b.Len]
	return b, b.check()
}

func (b *Batch) check() error {
	switch {
	case b.First < 0 || b.First > math.MaxInt64-math.MaxInt32:
		return fmt.Errorf("read batch: offset %d is none", b.First)
	case b.Next < b.First:
		return fmt.Errorf("read batch at offset %d: it ends before it begins", b.First)
	case b.Records < 0:
		return fmt.Errorf("read batch at offset %d: it has %d records", b.First, b.Records)
	}
	return nil
}
