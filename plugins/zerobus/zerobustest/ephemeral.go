package zerobustest

import "github.com/twg-io/twg/plugins/zerobus/zerobuspb"

type service struct {
	zerobuspb.UnimplementedZerobusServer
	server *Server
}

func (s service) EphemeralStream(c zerobuspb.Zerobus_EphemeralStreamServer) error {
	return s.server.handle(ephemeral{c})
}

type ephemeral struct {
	zerobuspb.Zerobus_EphemeralStreamServer
}

func (e ephemeral) open(s *Stream) error {
	first, err := e.Recv()
	if err != nil {
		return err
	}
	if err := s.create(first.GetCreateStream()); err != nil {
		return err
	}
	created := &zerobuspb.CreateIngestStreamResponse{StreamId: &s.id}
	return e.Send(&zerobuspb.EphemeralStreamResponse{Payload: &zerobuspb.EphemeralStreamResponse_CreateStreamResponse{CreateStreamResponse: created}})
}

func (e ephemeral) receive() (request, error) { return e.Recv() }

func (e ephemeral) say(ack *zerobuspb.IngestRecordResponse, signal *zerobuspb.CloseStreamSignal) error {
	if ack != nil {
		return e.Send(&zerobuspb.EphemeralStreamResponse{Payload: &zerobuspb.EphemeralStreamResponse_IngestRecordResponse{IngestRecordResponse: ack}})
	}
	return e.Send(&zerobuspb.EphemeralStreamResponse{Payload: &zerobuspb.EphemeralStreamResponse_CloseStreamSignal{CloseStreamSignal: signal}})
}
