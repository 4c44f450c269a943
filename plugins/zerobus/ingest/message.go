package ingest

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/twg-io/twg/plugins/zerobus/zerobuspb"
)

// MaxRecordBytes leaves room in a message for the request around its records.
const MaxRecordBytes = zerobuspb.MaxMessageBytes - 64<<10

// Owner learns what became of records, once for each, by the tags it gave them.
type Owner interface {
	Acked(tags []int)
	// Refused may wait. Its error ends the stream.
	Refused(ctx context.Context, tag int, why error) error
}

// Message is records that the service stores together or not at all.
type Message struct {
	owner Owner
	body  []byte // the records as a repeated field 1, which is how every kind of batch has them
	tags  []int
	// suspect says that it was unacknowledged when the service refused a record.
	suspect bool
	// lent counts the loans that connections may still read, and returned is when the last came back.
	lent     atomic.Int32
	returned atomic.Pointer[time.Time]
}

// NewMessage returns an empty message with room for some bytes and records.
func NewMessage(owner Owner, room, records int) *Message {
	return &Message{owner: owner, body: newBody(room), tags: make([]int, 0, records)}
}

// Add copies a record into m.
func (m *Message) Add(tag int, record []byte) {
	m.body = protowire.AppendBytes(protowire.AppendTag(m.body, 1, protowire.BytesType), record)
	m.tags = append(m.tags, tag)
}

// Tags are those of its records, in order.
func (m *Message) Tags() []int { return m.tags }

// SizeWith is the size that m would have with one more record.
func (m *Message) SizeWith(record []byte) int {
	return len(m.body) + 1 + protowire.SizeBytes(len(record))
}

func (m *Message) memory() int { return cap(m.body) + 8*cap(m.tags) }

// splitInto balances round trips (one a part) against reconnects (one a split).
const splitInto = 8

func (m *Message) split() (parts []*Message) {
	rest := m.body
	for tags := range slices.Chunk(m.tags, (len(m.tags)+splitInto-1)/splitInto) {
		end := 0
		for range tags {
			_, _, n := protowire.ConsumeField(rest[end:])
			end += n
		}
		parts = append(parts, &Message{owner: m.owner, body: rest[:end:end], tags: tags, suspect: true})
		rest = rest[end:]
	}
	return parts
}
