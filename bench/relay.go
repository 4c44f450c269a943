package main

import (
	"bytes"
	"context"
	"io"
	"net"
	"sync"
	"time"
)

// relay puts a server at a distance. Only the answers are late, by the whole round trip,
// so that the kernel can pass on the rows. Bandwidth is that of loopback.
type relay struct {
	listener net.Listener
	server   string
	delay    time.Duration
	stop     context.CancelFunc
	wg       sync.WaitGroup
}

func startRelay(ctx context.Context, server string, delay time.Duration) (*relay, error) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, err
	}
	ctx, stop := context.WithCancel(ctx)
	r := &relay{listener: listener, server: server, delay: delay, stop: stop}
	r.wg.Go(func() { r.accept(ctx) })
	return r, nil
}

func (r *relay) address() string { return r.listener.Addr().String() }

func (r *relay) close() {
	r.listener.Close()
	r.stop()
	r.wg.Wait()
}

func (r *relay) accept(ctx context.Context) {
	for client, err := r.listener.Accept(); err == nil; client, err = r.listener.Accept() {
		r.wg.Go(func() { r.serve(ctx, client) })
	}
}

// serve leaves it to the client to report a connection that has failed.
func (r *relay) serve(ctx context.Context, client net.Conn) {
	defer client.Close()
	server, err := net.Dial("tcp", r.server)
	if err != nil {
		return
	}
	defer context.AfterFunc(ctx, func() { server.Close(); client.Close() })()
	r.wg.Go(func() {
		_, _ = io.Copy(server, client)
		server.Close()
	})
	copyLate(client, server, r.delay)
}

// copyLate delays each byte by itself, so that the delays do not add up.
func copyLate(to io.Writer, from io.Reader, delay time.Duration) {
	underway := make(parcels, 1024)
	go func() {
		_, _ = io.Copy(underway, from)
		close(underway)
	}()
	for p := range underway {
		time.Sleep(delay - time.Since(p.sent))
		_, _ = to.Write(p.bytes)
	}
}

type parcel struct {
	bytes []byte
	sent  time.Time
}

type parcels chan parcel

func (c parcels) Write(b []byte) (int, error) {
	c <- parcel{bytes.Clone(b), time.Now()}
	return len(b), nil
}
