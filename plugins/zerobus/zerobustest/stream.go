package zerobustest

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"sync"
	"sync/atomic"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"

	"github.com/twg-io/twg/internal/faultpoint"
	"github.com/twg-io/twg/plugins/zerobus/delta"
	"github.com/twg-io/twg/plugins/zerobus/zerobuspb"
)

// Stream is the server's side of one call.
type Stream struct {
	server     *Server
	call       call
	id, table  string
	cursor     *cursor
	recordType zerobuspb.RecordType
	descriptor []byte
	decoder    decoder
	sending    sync.Mutex
}

// cursor is the offset that a stream expects.
type cursor struct {
	storing sync.Mutex
	next    atomic.Int64
}

// call hides the difference between ephemeral and persistent streams.
type call interface {
	grpc.ServerStream
	open(*Stream) error
	receive() (request, error)
	// say sends the one that is not nil.
	say(*zerobuspb.IngestRecordResponse, *zerobuspb.CloseStreamSignal) error
}

func (s *Server) handle(c call) error {
	stream := &Stream{server: s, call: c, cursor: &cursor{}}
	stream.table = stream.header(zerobuspb.TableHeader)
	script, number := s.nextScript(stream.table)
	stream.id = fmt.Sprintf("%s-%d-%d", stream.table, os.Getpid(), number)
	return withoutEOF(script.run(stream))
}

func withoutEOF(err error) error {
	if err == io.EOF {
		return nil
	}
	return err
}

func invalid(format string, args ...any) error {
	return status.Errorf(codes.InvalidArgument, format, args...)
}

func header(ctx context.Context, key string) string {
	return strings.Join(metadata.ValueFromIncomingContext(ctx, key), ",")
}

func (s *Stream) header(key string) string { return header(s.call.Context(), key) }

func (s *Stream) authorize() error { return s.server.authorize(s.header("authorization"), s.table) }

func (s *Stream) say(ack *zerobuspb.IngestRecordResponse, signal *zerobuspb.CloseStreamSignal) error {
	s.sending.Lock()
	defer s.sending.Unlock()
	return s.call.say(ack, signal)
}

func (s *Stream) create(r *zerobuspb.CreateIngestStreamRequest) error {
	if r.GetTableName() != s.table {
		return invalid("the first request must create a stream to the table in %s", zerobuspb.TableHeader)
	}
	return s.setFormat(r.GetRecordType(), r.GetDescriptorProto())
}

func (s *Stream) setFormat(t zerobuspb.RecordType, descriptor []byte) (err error) {
	columns, _ := s.server.lookUp(s.table)
	switch s.recordType = t; {
	case columns == nil:
		return status.Error(codes.NotFound, "no such table")
	case t == zerobuspb.RecordType_JSON:
		return nil
	case t != zerobuspb.RecordType_PROTO || len(descriptor) == 0:
		return invalid("records must be JSON, or PROTO with a descriptor")
	}
	s.descriptor = descriptor
	if s.decoder, err = newDecoder(descriptor); err == nil {
		err = matchMessage(s.decoder.message, columns)
	}
	if err != nil {
		return invalid("descriptor: %v", err)
	}
	return nil
}

func (s *Stream) lose() error {
	_, err := s.call.receive()
	return err
}

func (s *Stream) store() error {
	r, err := s.call.receive()
	if err != nil {
		return err
	}
	s.cursor.storing.Lock()
	defer s.cursor.storing.Unlock()
	records, err := unpack(r, s.cursor.next.Load(), s.recordType)
	if err != nil {
		return err
	}
	return s.commit(records)
}

func (s *Stream) commit(records [][]byte) error {
	columns, log := s.server.lookUp(s.table)
	rows, err := s.check(columns, records)
	if err != nil {
		return invalid("a record does not fit the table: %v", err)
	}
	faultpoint.Hit("received")
	if err := log.append(Entry{Descriptor: s.descriptor, Records: records}); err != nil {
		return status.Error(codes.Internal, err.Error())
	}
	faultpoint.Hit("stored")
	s.cursor.next.Add(1)
	for i := 0; s.server.opt.Stored != nil && i < len(rows); i++ {
		s.server.opt.Stored(s.table, rows[i])
	}
	return nil
}

func (s *Stream) check(columns []delta.Column, records [][]byte) ([]Row, error) {
	if s.server.opt.Unchecked {
		return nil, nil
	}
	rows, err := s.decoder.rows(records)
	for i := 0; err == nil && i < len(rows); i++ {
		if forbid := s.server.opt.Forbid; forbid != nil && forbid(s.table, rows[i]) {
			return nil, errors.New("a constraint is violated")
		}
		err = checkRow(rows[i], columns)
	}
	return rows, err
}
