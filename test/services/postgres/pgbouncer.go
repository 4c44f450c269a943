package postgres

import (
	"context"
	"fmt"
	"net"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"

	"github.com/twg-io/twg/test/services/daemon"
)

// Bouncer is a real PgBouncer in front of all databases of a Server.
type Bouncer struct {
	// Addr is host and port.
	Addr string
	proc *daemon.Process
}

const bouncerINI = `[databases]
* = host=127.0.0.1 port=%d user=%s
[pgbouncer]
listen_addr = 127.0.0.1
listen_port = %d
unix_socket_dir =
auth_type = any
%s
`

// Bouncer starts a PgBouncer that has its defaults but for settings, which are
// lines of its configuration. The caller calls Close.
func (s *Server) Bouncer(ctx context.Context, settings ...string) (*Bouncer, error) {
	port, err := daemon.FreePort()
	if err != nil {
		return nil, err
	}
	ini := filepath.Join(s.dir, fmt.Sprintf("pgbouncer-%d.ini", port))
	if err := s.write(ini, fmt.Appendf(nil, bouncerINI, s.port, user, port, strings.Join(settings, "\n"))); err != nil {
		return nil, err
	}
	cmd := exec.Command(bouncerProgram(), ini)
	cmd.SysProcAttr = &syscall.SysProcAttr{Credential: s.as}
	b := &Bouncer{Addr: fmt.Sprintf("127.0.0.1:%d", port)}
	if b.proc, err = daemon.Start(cmd, "pgbouncer", ini+".log", syscall.SIGKILL); err != nil {
		return nil, fmt.Errorf("%w; apt-get install pgbouncer", err)
	}
	ctx, cancel := context.WithTimeout(ctx, startWithin)
	defer cancel()
	if err := b.proc.Ready(ctx, b.listens); err != nil {
		b.Close()
		return nil, err
	}
	return b, nil
}

// bouncerProgram also looks where Debian has it, which is not in a user's PATH.
func bouncerProgram() string {
	if path, err := exec.LookPath("pgbouncer"); err == nil {
		return path
	}
	return "/usr/sbin/pgbouncer"
}

func (b *Bouncer) listens(ctx context.Context) error {
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", b.Addr)
	if err != nil {
		return err
	}
	return conn.Close()
}

// Close ends it.
func (b *Bouncer) Close() { b.proc.Kill() }
