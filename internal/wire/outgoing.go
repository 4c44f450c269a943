package wire

import (
	"fmt"

	"google.golang.org/grpc/mem"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"

	"github.com/twg-io/twg/internal/twgpb"
	"github.com/twg-io/twg/sdk"
)

// The fields of the outer messages that hold a batch, and of a batch that
// stand for the payload.
const (
	fieldSourceBatch = 2
	fieldSinkBatch   = 2
	fieldReplayBatch = 1
	fieldBypassed    = 14
	fieldPayload     = 15
)

// outgoing is a batch on its way out: what SendMsg is given in place of the
// outer message.
type outgoing struct {
	field   int           // of the outer message
	inner   proto.Message // with an empty payload
	payload [][]byte      // in parts, which travel as one field
	release func()        // once, when payload is no longer read
}

func outgoingSource(b *twgpb.SourceBatch, frame []byte, release func()) *outgoing {
	return &outgoing{fieldSourceBatch, b, [][]byte{frame}, release}
}

func outgoingSink(b *twgpb.SinkBatch, frame []byte, release func()) *outgoing {
	return &outgoing{fieldSinkBatch, b, [][]byte{frame}, release}
}

func outgoingReplay(b *twgpb.ReplayBatch, frame []byte, release func()) *outgoing {
	return &outgoing{fieldReplayBatch, b, [][]byte{frame}, release}
}

func outgoingTyped(m *twgpb.SinkBatch, b *sdk.Batch, release func()) *outgoing {
	o := outgoingSink(m, b.Frame.Bytes(), release)
	for _, t := range b.Typed.Tables {
		o.payload = append(o.payload, t.Arrow)
	}
	return o
}

// length is that of the payload.
func (o *outgoing) length() (n int) {
	for _, part := range o.payload {
		n += len(part)
	}
	return n
}

// marshal returns the message with its payload.
func (o *outgoing) marshal() (mem.BufferSlice, error) {
	head, err := o.head(fieldPayload, protowire.BytesType, o.length())
	if err != nil {
		return nil, err
	}
	return attach(head, o.payload, o.release), nil
}

// announcement is a batch whose payload takes the bypass.
type announcement struct{ *outgoing }

func (a announcement) marshal() (mem.BufferSlice, error) {
	head, err := a.head(fieldBypassed, protowire.VarintType, 0)
	if err != nil {
		return nil, err
	}
	return mem.BufferSlice{mem.NewBuffer(head, pool)}, nil
}

// head encodes the message up to the payload's length, which it gives the last field.
// So many bytes are still to follow.
func (o *outgoing) head(last protowire.Number, kind protowire.Type, follow int) (*[]byte, error) {
	var end []byte
	if o.length() > 0 {
		end = protowire.AppendVarint(protowire.AppendTag(nil, last, kind), uint64(o.length()))
	}
	size := proto.Size(o.inner) + len(end)
	if total := size + o.length(); total > MaxMessageBytes-16 {
		return nil, fmt.Errorf("send batch: %d bytes, the transport carries %d at most; lower max_record_bytes", total, MaxMessageBytes)
	}
	// Room for the outer tag and length, and for a payload that is copied.
	head := pool.Get(size + 16 + min(follow, smallPayload))
	b := protowire.AppendTag((*head)[:0], protowire.Number(o.field), protowire.BytesType)
	b, err := proto.MarshalOptions{UseCachedSize: true}.MarshalAppend(protowire.AppendVarint(b, uint64(size+follow)), o.inner)
	*head = append(b, end...)
	return head, err
}
