package ingest

import (
	"google.golang.org/grpc/mem"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
)

// Field numbers from zerobus.proto.
const (
	requestBatch = 3
	batchOffset  = 1
	batchProto   = 2
	batchJSON    = 3
)

// batchRequest encodes an EphemeralStreamRequest around records without copying them.
func batchRequest(offset int64, isProto bool, records mem.BufferSlice) mem.BufferSlice {
	arm := protowire.Number(batchJSON)
	if isProto {
		arm = batchProto
	}
	inner := protowire.AppendVarint(protowire.AppendTag(nil, batchOffset, protowire.VarintType), uint64(offset))
	inner = appendPrefix(inner, arm, records.Len())
	head := append(appendPrefix(nil, requestBatch, len(inner)+records.Len()), inner...)
	return append(mem.BufferSlice{mem.SliceBuffer(head)}, records...)
}

func appendPrefix(dst []byte, field protowire.Number, length int) []byte {
	return protowire.AppendVarint(protowire.AppendTag(dst, field, protowire.BytesType), uint64(length))
}

// codec is protobuf, but passes on what is encoded already.
type codec struct{}

// Name is empty so that the content type stays a plain application/grpc.
func (codec) Name() string { return "" }

func (codec) Marshal(v any) (mem.BufferSlice, error) {
	if encoded, ok := v.(mem.BufferSlice); ok {
		return encoded, nil
	}
	b, err := proto.Marshal(v.(proto.Message))
	return mem.BufferSlice{mem.SliceBuffer(b)}, err
}

func (codec) Unmarshal(data mem.BufferSlice, v any) error {
	return proto.Unmarshal(data.Materialize(), v.(proto.Message))
}
