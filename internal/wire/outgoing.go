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
// hold the payload.
const (
	fieldSourceBatch = 2
	fieldSinkBatch   = 2
	fieldReplayBatch = 1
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

// size is that of the whole message.
func (o *outgoing) size() (inner, total int) {
	inner = proto.Size(o.inner)
	total = inner
	if o.length() > 0 {
		total += protowire.SizeTag(fieldPayload) + protowire.SizeBytes(o.length())
	}
	return inner, total
}

func (o *outgoing) marshal(c carrier) (mem.BufferSlice, error) {
	inner, total := o.size()
	if total > MaxMessageBytes-16 {
		return nil, fmt.Errorf("send batch: %d bytes, the transport carries %d at most; lower max_record_bytes", total, MaxMessageBytes)
	}
	// Room for the two tags and lengths, and for a payload that is copied.
	head := pool.Get(inner + 32 + min(o.length(), smallPayload))
	b := protowire.AppendTag((*head)[:0], protowire.Number(o.field), protowire.BytesType)
	b = protowire.AppendVarint(b, uint64(total))
	b, err := proto.MarshalOptions{UseCachedSize: true}.MarshalAppend(b, o.inner)
	if err != nil {
		return nil, err
	}
	if o.length() > 0 {
		b = protowire.AppendTag(b, fieldPayload, protowire.BytesType)
		b = protowire.AppendVarint(b, uint64(o.length()))
	}
	*head = b
	return c.attach(head, o.payload, o.release), nil
}
