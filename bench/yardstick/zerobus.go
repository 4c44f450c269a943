package main

import (
	"bytes"
	"cmp"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/mem"
	"google.golang.org/grpc/metadata"
)

// inFlight is how many messages, one a poll, may be unacknowledged.
const inFlight = 32

// encoded is a gRPC codec for messages that are bytes already.
type encoded struct{}

func (encoded) Name() string                           { return "proto" }
func (encoded) Marshal(v any) (mem.BufferSlice, error) { return v.(mem.BufferSlice), nil }

func (encoded) Unmarshal(data mem.BufferSlice, v any) error {
	*v.(*[]byte) = data.Materialize()
	return nil
}

// zerobus is one stream to a server that acknowledges every message.
type zerobus struct{ grpc.ClientStream }

// flight is an unacknowledged message.
type flight struct {
	body    []byte
	records int
	next    map[int32]int64
	readAt  time.Time
}

func openZerobus(ctx context.Context, c config) (writeFunc, func(), error) {
	conn, err := grpc.NewClient("passthrough:///"+c.zerobus, grpc.WithNoProxy(), grpc.WithTransportCredentials(insecure.NewCredentials()), grpc.WithWriteBufferSize(256<<10))
	if err != nil {
		return nil, nil, err
	}
	ctx = metadata.AppendToOutgoingContext(ctx, "authorization", "Bearer "+c.token, "x-databricks-zerobus-table-name", c.table)
	call, err := conn.NewStream(ctx, &grpc.StreamDesc{ClientStreams: true, ServerStreams: true}, "/databricks.zerobus.Zerobus/EphemeralStream", grpc.ForceCodecV2(encoded{}))
	if err == nil {
		err = zerobus{call}.create(c)
	}
	return zerobus{call}.writeAll, func() { conn.Close() }, err
}

func (z zerobus) create(c config) error {
	descriptor, err := hex.DecodeString(c.descriptor)
	request := numberField(bytesField(textField(nil, 1, c.table), 3, descriptor), 4, 1)
	return errors.Join(err, z.SendMsg(mem.BufferSlice{mem.SliceBuffer(bytesField(nil, 1, request))}), z.RecvMsg(new([]byte)))
}

func (z zerobus) writeAll(ctx context.Context, _ config, r *reader, polls <-chan poll) (s summary, _ error) {
	free, sent := make(chan []byte, inFlight), make(chan flight, inFlight)
	for range inFlight {
		free <- nil
	}
	go z.sendAll(ctx, &protoRows{reader: r, makers: map[int32]*idMaker{}}, polls, free, sent)
	offset := int64(0)
	for f := range sent {
		if err := z.await(offset); err != nil {
			return s, err
		}
		offset++
		s = summary{s.Records + int64(f.records), cmp.Or(s.FirstRecordAt, f.readAt), time.Now()}
		free <- f.body
		if err := r.commit(ctx, f.next); err != nil {
			return s, err
		}
	}
	return s, nil
}

func (z zerobus) sendAll(ctx context.Context, rows *protoRows, polls <-chan poll, free <-chan []byte, sent chan<- flight) {
	defer close(sent)
	offset := int64(0)
	for p := range polls {
		if len(p.records) == 0 {
			continue
		}
		buf, ok := receive(ctx, free)
		if !ok {
			return
		}
		f := rows.encode(buf[:0], p)
		batch := prefix(numberField(nil, 1, offset), 2, len(f.body))
		head := append(prefix(nil, 3, len(batch)+len(f.body)), batch...)
		_ = z.SendMsg(mem.BufferSlice{mem.SliceBuffer(head), mem.SliceBuffer(f.body)}) // await reports what went wrong
		sent <- f
		offset++
	}
}

func (z zerobus) await(offset int64) error {
	var answer []byte
	err := z.RecvMsg(&answer)
	if err == nil && !bytes.Equal(answer, bytesField(nil, 2, numberField(nil, 1, offset))) {
		return fmt.Errorf("the answer %x does not acknowledge offset %d", answer, offset)
	}
	return err
}
