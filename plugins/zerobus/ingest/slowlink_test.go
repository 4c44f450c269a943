package ingest

import (
	"context"
	"fmt"
	"net"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/test/bufconn"

	"github.com/twg-io/twg/plugins/zerobus/zerobuspb"
)

type serverStream = zerobuspb.Zerobus_EphemeralStreamServer

// slowLink is a transport that carries 32 KiB a second to a server of its own. It also
// owns the records.
type slowLink struct {
	zerobuspb.UnimplementedZerobusServer
	*bufconn.Listener
	serve           func(stream serverStream, connection int) error
	silentFrom      time.Time
	connects, acked int
}

type slowConn struct {
	net.Conn
	silentFrom time.Time
	ctx        context.Context
	cancel     context.CancelFunc
}

func (c slowConn) Write(p []byte) (int, error) {
	arrives := time.After(time.Duration(len(p)>>15) * time.Second)
	if time.Now().After(c.silentFrom) {
		arrives = nil
	}
	select {
	case <-arrives:
		return c.Conn.Write(p)
	case <-c.ctx.Done():
		return 0, net.ErrClosed
	}
}

func (c slowConn) Close() error { c.cancel(); return c.Conn.Close() }

func (l *slowLink) dial(context.Context, string) (net.Conn, error) {
	conn, err := l.Dial()
	ctx, cancel := context.WithCancel(context.Background())
	return slowConn{conn, l.silentFrom, ctx, cancel}, err
}

func (l *slowLink) Connect(ctx context.Context) (_ Conn, err error) {
	l.connects++
	c := &call{to: &Ephemeral{}}
	c.client, err = grpc.NewClient("passthrough:///link", grpc.WithContextDialer(l.dial), grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		return nil, err
	}
	return c, c.create(context.WithoutCancel(ctx))
}

func (l *slowLink) EphemeralStream(s serverStream) error {
	_, _ = s.Recv() // what follows fails too
	_ = s.Send(&zerobuspb.EphemeralStreamResponse{Payload: &zerobuspb.EphemeralStreamResponse_CreateStreamResponse{
		CreateStreamResponse: &zerobuspb.CreateIngestStreamResponse{StreamId: new("id")}}})
	return l.serve(s, l.connects)
}

func (l *slowLink) Acked([]int)                               { l.acked++ }
func (l *slowLink) Refused(context.Context, int, error) error { return nil }

func acknowledge(s serverStream, messages int) error {
	for range messages {
		r, err := s.Recv()
		if err != nil {
			return err
		}
		_ = s.Send(&zerobuspb.EphemeralStreamResponse{Payload: &zerobuspb.EphemeralStreamResponse_IngestRecordResponse{
			IngestRecordResponse: &zerobuspb.IngestRecordResponse{DurabilityAckUpToOffset: r.GetIngestRecordBatch().OffsetId}}})
	}
	return nil
}

func ignore(s serverStream, _ int) (err error) {
	for err == nil {
		_, err = s.Recv()
	}
	return err
}

func signalClose(s serverStream, after time.Duration) error {
	defer time.AfterFunc(after, func() {
		_ = s.Send(&zerobuspb.EphemeralStreamResponse{Payload: &zerobuspb.EphemeralStreamResponse_CloseStreamSignal{CloseStreamSignal: &zerobuspb.CloseStreamSignal{}}})
	}).Stop()
	return ignore(s, 0)
}

// play sends two messages that take 96 s each, and says what came of them.
func (l *slowLink) play(t *testing.T) string {
	server := grpc.NewServer(grpc.WaitForHandlers(true))
	zerobuspb.RegisterZerobusServer(server, l)
	go server.Serve(l)
	defer server.Stop()
	s, err := Open(t.Context(), l, Options{MaxBytes: 1 << 30, MaxMessages: 2, ConnectTimeout: time.Second, AckTimeout: time.Minute})
	for i := 0; i < 2 && err == nil; i++ {
		m := NewMessage(l, 0, 0)
		m.Add(0, make([]byte, 3<<20))
		err = s.Send(t.Context(), m)
	}
	if err != nil {
		t.Fatal(err)
	}
	defer time.AfterFunc(time.Hour, s.Finish).Stop()
	began := time.Now()
	if s.Run(t.Context()) != nil {
		return fmt.Sprintf("%d acked, given up after %s", l.acked, time.Since(began).Truncate(time.Minute))
	}
	return fmt.Sprintf("%d acked over %d connections", l.acked, l.connects)
}

var slowCases = []struct {
	name, want  string
	silentAfter time.Duration
	serve       func(serverStream, int) error
}{
	{"a message may take longer than the timeout", "2 acked over 1 connections", time.Hour, func(s serverStream, _ int) error { return acknowledge(s, 2) }},
	{"also after a close signal", "2 acked over 2 connections", time.Hour, func(s serverStream, connection int) error {
		if err := acknowledge(s, 1); err != nil || connection > 1 {
			return err
		}
		return signalClose(s, 30*time.Second)
	}},
	{"but not stand still", "0 acked, given up after 1m0s", 30 * time.Second, ignore},
	{"later messages do not put the timeout off", "0 acked, given up after 2m0s", time.Hour, ignore},
	{"nor does sending again", "0 acked, given up after 1m0s", time.Hour, func(s serverStream, _ int) error { return signalClose(s, 25*time.Second) }},
}

func TestASlowLink(t *testing.T) {
	for _, c := range slowCases {
		synctest.Test(t, func(t *testing.T) {
			l := &slowLink{Listener: bufconn.Listen(64 << 10), serve: c.serve, silentFrom: time.Now().Add(c.silentAfter)}
			if got := l.play(t); got != c.want {
				t.Errorf("%s:\n got %s\nwant %s", c.name, got, c.want)
			}
		})
	}
}
