package zerobustest

import (
	"context"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/twg-io/twg/plugins/zerobus/zerobuspb"
)

var errNoStream = status.Error(codes.NotFound, "the stream is unknown or retired")

// PersistentStream remembers a stream for as long as the server runs.
func (s service) PersistentStream(c zerobuspb.Zerobus_PersistentStreamServer) error {
	return s.server.handle(persistent{c})
}

func (s service) RetireStream(ctx context.Context, r *zerobuspb.RetireStreamRequest) (*zerobuspb.RetireStreamResponse, error) {
	if err := s.server.authorize(header(ctx, "authorization"), r.GetTableName()); err != nil {
		return nil, err
	}
	if s.server.recall(r.GetTableName(), r.GetStreamId()) == nil {
		return nil, errNoStream
	}
	s.server.remember(r.GetTableName(), r.GetStreamId(), nil)
	return &zerobuspb.RetireStreamResponse{}, nil
}

func (s *Server) remember(name, id string, c *cursor) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.persistent[name+" "+id] = c
}

func (s *Server) recall(name, id string) *cursor {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.persistent[name+" "+id]
}

type persistent struct {
	zerobuspb.Zerobus_PersistentStreamServer
}

func (p persistent) open(s *Stream) error {
	first, err := p.Recv()
	if err != nil {
		return err
	}
	if r := first.GetResumeStream(); r != nil {
		return p.resume(s, r)
	}
	if err := s.create(first.GetCreateStream().GetCreateStream()); err != nil {
		return err
	}
	s.server.remember(s.table, s.id, s.cursor)
	created := &zerobuspb.CreateIngestStreamResponse{StreamId: &s.id}
	return p.Send(&zerobuspb.PersistentStreamResponse{Payload: &zerobuspb.PersistentStreamResponse_CreateStreamResponse{CreateStreamResponse: created}})
}

func (p persistent) resume(s *Stream, r *zerobuspb.ResumeIngestStreamRequest) error {
	if s.cursor = s.server.recall(s.table, r.GetStreamId()); s.cursor == nil {
		return errNoStream
	}
	if err := s.setFormat(r.GetRecordType(), r.GetDescriptorProto()); err != nil {
		return err
	}
	resumed := &zerobuspb.ResumeIngestStreamResponse{}
	if next := s.cursor.next.Load(); next > 0 {
		resumed.LastCommittedOffset = new(next - 1)
	}
	return p.Send(&zerobuspb.PersistentStreamResponse{Payload: &zerobuspb.PersistentStreamResponse_ResumeStreamResponse{ResumeStreamResponse: resumed}})
}

func (p persistent) receive() (request, error) { return p.Recv() }

func (p persistent) say(ack *zerobuspb.IngestRecordResponse, signal *zerobuspb.CloseStreamSignal) error {
	if ack != nil {
		return p.Send(&zerobuspb.PersistentStreamResponse{Payload: &zerobuspb.PersistentStreamResponse_IngestRecordResponse{IngestRecordResponse: ack}})
	}
	return p.Send(&zerobuspb.PersistentStreamResponse{Payload: &zerobuspb.PersistentStreamResponse_CloseStreamSignal{CloseStreamSignal: signal}})
}
