// Package zerobustest is a fake of Zerobus Ingest with its workspace. It follows the
// published protocol and has never been compared with the real service.
package zerobustest

import (
	"cmp"
	"crypto/tls"
	"net"
	"net/http"
	"sync"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/keepalive"

	"github.com/twg-io/twg/plugins/zerobus/delta"
	"github.com/twg-io/twg/plugins/zerobus/zerobuspb"
)

// The credentials of the only service principal.
const (
	ClientID     = "twg-dev"
	ClientSecret = "twg-dev-secret"
)

// Options say how a server begins.
type Options struct {
	// Listen (gRPC) and ListenWorkspace (HTTP) default to free loopback ports.
	Listen, ListenWorkspace string
	// Dir holds one log for each table.
	Dir    string
	Tables []delta.Table
	// Certificate turns TLS on.
	Certificate *tls.Certificate
	// StreamLife is the time until a close signal; the default is 15 minutes.
	StreamLife time.Duration
	// GoAwayAfter, if set, is when a connection gets GOAWAY. It is cut as long after that.
	GoAwayAfter time.Duration
	// Unchecked stores records without reading them, for benchmarks.
	Unchecked bool
	// Forbid refuses rows that fit the columns, as a constraint does.
	Forbid func(table string, row Row) bool
	// Stored is called for each row once it is durable, by many goroutines.
	Stored func(table string, row Row)
}

// Server is a running fake. Any goroutine may use it.
type Server struct {
	// Endpoint and WorkspaceURL are for the sink's settings of those names.
	Endpoint, WorkspaceURL string

	opt     Options
	rpc     *grpc.Server
	web     *http.Server
	serving sync.WaitGroup

	mu          sync.Mutex
	columns     map[string][]delta.Column
	logs        map[string]*tableLog
	scripts     map[string][]Script
	persistent  map[string]*cursor
	tokenFaults []int
	generation  int // of valid tokens
	counts      Counts
}

// Counts are the requests that a server has had.
type Counts struct{ Streams, Tokens int }

// Start serves until Close.
func Start(opt Options) (*Server, error) {
	s := &Server{opt: opt, columns: map[string][]delta.Column{}, logs: map[string]*tableLog{}, scripts: map[string][]Script{}, persistent: map[string]*cursor{}}
	s.rpc = grpc.NewServer(grpc.MaxRecvMsgSize(4*zerobuspb.MaxMessageBytes), grpc.WaitForHandlers(true),
		grpc.KeepaliveParams(keepalive.ServerParameters{MaxConnectionAge: opt.GoAwayAfter, MaxConnectionAgeGrace: opt.GoAwayAfter}))
	zerobuspb.RegisterZerobusServer(s.rpc, service{server: s})
	s.web = &http.Server{Handler: s.routes(), ReadHeaderTimeout: time.Minute}
	if err := s.start(); err != nil {
		s.Close()
		return nil, err
	}
	return s, nil
}

func (s *Server) start() (err error) {
	for _, t := range s.opt.Tables {
		if err := s.SetTable(t); err != nil {
			return err
		}
	}
	if s.Endpoint, err = s.listen(s.opt.Listen, "h2", s.rpc.Serve); err == nil {
		s.WorkspaceURL, err = s.listen(s.opt.ListenWorkspace, "http/1.1", s.web.Serve)
	}
	return err
}

func (s *Server) listen(address, protocol string, serve func(net.Listener) error) (string, error) {
	l, err := net.Listen("tcp", cmp.Or(address, "127.0.0.1:0"))
	if err != nil {
		return "", err
	}
	l, scheme := resettable{l}, "http://"
	if c := s.opt.Certificate; c != nil {
		l, scheme = tls.NewListener(l, &tls.Config{Certificates: []tls.Certificate{*c}, NextProtos: []string{protocol}}), "https://"
	}
	s.serving.Go(func() { _ = serve(l) }) // it ends with Close
	return scheme + l.Addr().String(), nil
}

// Close cuts all connections. The logs stay.
func (s *Server) Close() {
	s.rpc.Stop()
	s.web.Close()
	s.serving.Wait()
	for _, l := range s.logs {
		l.file.Close()
	}
}

// SetTable creates a table or alters its columns.
func (s *Server) SetTable(t delta.Table) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.logs[t.Name] == nil {
		l, err := openLog(s.opt.Dir, t.Name)
		if err != nil {
			return err
		}
		s.logs[t.Name] = l
	}
	s.columns[t.Name] = t.Columns
	return nil
}

func (s *Server) lookUp(name string) ([]delta.Column, *tableLog) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.columns[name], s.logs[name]
}

// Counts returns the counts so far.
func (s *Server) Counts() Counts {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.counts
}

// Rows reads a table from its log.
func (s *Server) Rows(name string) (all []Row, _ error) {
	_, err := ReadLog(s.opt.Dir, name, 0, func(e Entry) error {
		rows, err := e.Rows()
		all = append(all, rows...)
		return err
	})
	return all, err
}
