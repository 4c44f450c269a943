package ingest

import (
	"context"
	"errors"
	"fmt"
	"net/url"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/metadata"

	"github.com/twg-io/twg/plugins/zerobus/workspace"
	"github.com/twg-io/twg/plugins/zerobus/zerobuspb"
)

// Ephemeral is the transport by the call EphemeralStream, each on a TCP connection of its own.
type Ephemeral struct {
	Endpoint *url.URL
	Network  workspace.Network
	Token    *workspace.Token
	Table    string
	// Descriptor describes PROTO records. Without it records are JSON.
	Descriptor []byte
}

// Connect tries once more with a fresh token if the first is turned down.
func (e *Ephemeral) Connect(ctx context.Context) (Conn, error) {
	c, err := e.attempt(ctx)
	if deniesAccess(err) {
		e.Token.Forget()
		c, err = e.attempt(ctx)
	}
	if err != nil {
		return nil, fmt.Errorf("open a stream at %s: %w", e.Endpoint.Host, c.whileOpening(err))
	}
	return c, nil
}

func (e *Ephemeral) attempt(ctx context.Context) (c *call, err error) {
	c = &call{to: e}
	if c.token, err = e.Token.Get(ctx); err != nil {
		return c, err
	}
	if c.client, err = e.newClient(); err != nil {
		return c, err
	}
	stop := context.AfterFunc(ctx, c.Close)
	if err = c.create(context.WithoutCancel(ctx)); !stop() {
		err = fmt.Errorf("no answer within connect_timeout: %w", ctx.Err())
	}
	if err != nil {
		c.Close()
	}
	return c, err
}

func (e *Ephemeral) newClient() (*grpc.ClientConn, error) {
	security := credentials.NewTLS(e.Network.TLS())
	if e.Endpoint.Scheme == "http" {
		security = insecure.NewCredentials()
	}
	return grpc.NewClient("passthrough:///"+workspace.HostPort(e.Endpoint), grpc.WithAuthority(e.Endpoint.Host), grpc.WithTransportCredentials(security),
		grpc.WithContextDialer(e.Network.Dialer(e.Endpoint)), grpc.WithDisableRetry(), grpc.WithUserAgent("twg"), grpc.WithWriteBufferSize(256<<10))
}

func (e *Ephemeral) createRequest() *zerobuspb.EphemeralStreamRequest {
	create := &zerobuspb.CreateIngestStreamRequest{TableName: &e.Table, RecordType: zerobuspb.RecordType_JSON.Enum()}
	if e.Descriptor != nil {
		create.RecordType, create.DescriptorProto = zerobuspb.RecordType_PROTO.Enum(), e.Descriptor
	}
	return &zerobuspb.EphemeralStreamRequest{Payload: &zerobuspb.EphemeralStreamRequest_CreateStream{CreateStream: create}}
}

// call is a connection of Ephemeral.
type call struct {
	to     *Ephemeral
	token  string
	client *grpc.ClientConn
	rpc    zerobuspb.Zerobus_EphemeralStreamClient
}

func (c *call) create(ctx context.Context) (err error) {
	ctx = metadata.AppendToOutgoingContext(ctx, "authorization", "Bearer "+c.token, zerobuspb.TableHeader, c.to.Table)
	if c.rpc, err = zerobuspb.NewZerobusClient(c.client).EphemeralStream(ctx, grpc.ForceCodecV2(codec{})); err != nil {
		return err
	}
	_ = c.rpc.Send(c.to.createRequest()) // Recv reports what went wrong
	answer, err := c.rpc.Recv()
	if err == nil && answer.GetCreateStreamResponse().GetStreamId() == "" {
		return errors.New("the answer has no stream id")
	}
	return err
}

func (c *call) Send(offset int64, m *Message) error {
	return c.rpc.SendMsg(batchRequest(offset, c.to.Descriptor != nil, m.buffers()))
}

// Recv skips messages of kinds that it does not know.
func (c *call) Recv() (Event, error) {
	for {
		answer, err := c.rpc.Recv()
		switch ack, signal := answer.GetIngestRecordResponse(), answer.GetCloseStreamSignal(); {
		case err != nil:
			return Event{}, c.whileWriting(err)
		case signal != nil:
			return Event{Closing: true, Grace: signal.GetDuration().AsDuration()}, nil
		case ack != nil && ack.DurabilityAckUpToOffset == nil:
			return Event{}, errors.New("the service sent an acknowledgement without an offset")
		case ack != nil:
			return Event{Acked: ack.GetDurabilityAckUpToOffset()}, nil
		}
	}
}

func (c *call) CloseSend() error { return c.rpc.CloseSend() }

func (c *call) Close() { c.client.Close() }
