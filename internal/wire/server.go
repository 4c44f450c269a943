package wire

import (
	"context"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"

	"github.com/twg-io/twg/internal/twgpb"
	"github.com/twg-io/twg/sdk"
)

// Options tune both sides; the zero value is the product's.
type Options struct {
	// PingInterval is how often Ping is sent; three silent intervals end the
	// stream. Zero: 5 s.
	PingInterval time.Duration
	// DialBypass is the host's: it makes a connection that reaches the plugin's
	// Server.AcceptBypass. Nil: payloads travel in the messages.
	DialBypass func(context.Context) (net.Conn, error)
	// Warn is the host's: it logs a plugin's likely mistakes, each once a session. It may be nil.
	Warn func(msg string, args ...any)
}

func (o Options) warn(msg string, args ...any) {
	if o.Warn != nil {
		o.Warn(msg, args...)
	}
}

// Server serves one plugin: the plugin's side of the protocol.
type Server struct {
	plugin sdk.Plugin
	opt    Options
	turn   chan struct{} // held by the session that is not settled yet
	stop   chan struct{} // closed: sessions end in good order
	once   sync.Once
	// written: the host knows the feature of that name.
	written atomic.Bool
	// typed: the plugin is a typed sink, and the host knows the feature for that.
	typed atomic.Bool
	// drains: the plugin is a source with that capability. draining is closed once the host has used it.
	drains       atomic.Bool
	draining     chan struct{}
	drainingOnce sync.Once

	offersBypass bool
	bypasses     bypasses

	receivers sync.WaitGroup
}

// NewServer serves p, which is an sdk.Source or an sdk.Sink.
func NewServer(p sdk.Plugin, opt Options) *Server {
	return &Server{plugin: p, opt: opt, turn: make(chan struct{}, 1), stop: make(chan struct{}), draining: make(chan struct{}),
		bypasses: bypasses{waiting: map[uint64]net.Conn{}}}
}

// Register adds the services that the plugin offers.
func (s *Server) Register(g grpc.ServiceRegistrar) {
	twgpb.RegisterPluginServer(g, pluginServer{s: s})
	if src, ok := s.plugin.(sdk.Source); ok {
		twgpb.RegisterSourceServer(g, sourceServer{s: s, source: src})
	}
	sink, ok := s.plugin.(sdk.Sink)
	if !ok {
		return
	}
	twgpb.RegisterSinkServer(g, sinkServer{s: s, sink: sink})
	if store, ok := sink.(sdk.OffsetStore); ok {
		twgpb.RegisterOffsetStoreServer(g, storeServer{store: store})
	}
}

// Stop ends sessions as a Stop of the host would; nothing new is begun.
func (s *Server) Stop() { s.once.Do(func() { close(s.stop) }) }

// Settled returns once the session that runs, if any, has been settled.
func (s *Server) Settled(ctx context.Context) error {
	done, err := s.settle(ctx)
	if err == nil {
		done()
	}
	return err
}

// Wait returns once every stream's goroutine has ended. The gRPC server must
// have been stopped.
func (s *Server) Wait() { s.receivers.Wait() }

// stopGrace is what a session gets when the process is asked to stop by a
// signal, not by the host.
const stopGrace = 5 * time.Second

// stopping calls stop if Stop is called before ctx ends.
func (s *Server) stopping(ctx context.Context, stop func(time.Duration)) {
	select {
	case <-s.stop:
		stop(stopGrace)
	case <-ctx.Done():
	}
}

// settle waits until the session before has been settled.
func (s *Server) settle(ctx context.Context) (done func(), err error) {
	select {
	case s.turn <- struct{}{}:
		return func() { <-s.turn }, nil
	case <-ctx.Done():
		return nil, context.Cause(ctx)
	}
}

// opening is the message that begins a stream.
type opening interface {
	comparable
	GetBypass() uint64
}

// inTurn serves a stream whose first message was received: Open, and the
// session before must have been settled.
func inTurn[O opening](ctx context.Context, s *Server, open O, err error, serve func(O, *bypass) error) error {
	switch {
	case err != nil:
		return err
	case open == *new(O):
		return toStatus(violation("a stream begins with Open"))
	}
	payloads, err := s.bypasses.claim(ctx, open.GetBypass())
	if err != nil {
		return toStatus(err)
	}
	done, err := s.settle(ctx)
	if err != nil {
		return toStatus(err)
	}
	defer done()
	return toStatus(serve(open, payloads))
}

// tend starts the goroutines that every stream has on the plugin's side. stop
// is called when the process is asked to end.
func (s *Server) tend(l *life, p *pulse, payloads *bypass, receive func() error, stop func(time.Duration)) {
	s.receive(l, receive)
	l.run(func() error {
		if err := p.watch(l.ctx); err != nil {
			l.cancel(err)
			payloads.close() // a silent host does not read, so a write would never end
		}
		return nil
	})
	l.run(func() error { return p.talk(l.ctx) })
	l.run(func() error {
		s.stopping(l.ctx, stop)
		return nil
	})
}

// receive starts the goroutine that reads a stream. gRPC ends it when the
// stream's handler returns, so the handler cannot wait for it; Wait does.
func (s *Server) receive(l *life, f func() error) {
	s.receivers.Add(1)
	go func() {
		defer s.receivers.Done()
		if err := f(); err != nil {
			l.cancel(err)
		}
	}()
}

type pluginServer struct {
	twgpb.UnimplementedPluginServer
	s *Server
}

func (p pluginServer) Describe(context.Context, *twgpb.DescribeRequest) (*twgpb.DescribeResponse, error) {
	return toDescription(p.s.plugin.Describe()), nil
}

// Configure agrees to the features that both sides know.
func (p pluginServer) Configure(_ context.Context, r *twgpb.ConfigureRequest) (*twgpb.ConfigureResponse, error) {
	caps, diags := p.s.plugin.Configure(sdk.NewSettings(r.Settings).WithContracts(each(r.Contracts, fromContract)))
	both := agreed(r.Features, features(p.s.offersBypass))
	p.s.typed.Store(caps.Typed() && slices.Contains(both, featureTable))
	p.s.drains.Store(caps.Drains)
	p.s.written.Store(slices.Contains(both, featureWritten))
	if !p.s.written.Load() {
		caps.DurableFlush = false
	}
	offered := offer(p.s.plugin, caps, slices.Contains(both, featureRoles))
	return &twgpb.ConfigureResponse{Capabilities: offered, Diagnostics: each(diags, toDiagnostic), Features: both}, nil
}
