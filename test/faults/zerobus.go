package main

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"

	"github.com/twg-io/twg/plugins/zerobus/encode"
	"github.com/twg-io/twg/plugins/zerobus/zerobustest"
	"github.com/twg-io/twg/test/faults/control"
)

const deltaTable = "main.faults.raw"

// fakeZerobus is a process of twg dev zerobus. It reports its fault points to a socket
// of its own, because it is no part of the product under test.
type fakeZerobus struct {
	program, schema, dir, socket string
	endpoint, workspace          string // host:port
	ctl                          *control.Server
	cmd                          *exec.Cmd
}

func (r *run) startZerobus(ctx context.Context, bin, socket string) (_ *fakeZerobus, err error) {
	z := &fakeZerobus{program: filepath.Join(bin, "twg"), schema: filepath.Join(r.dir, "tables.sql"), dir: r.files, socket: socket,
		endpoint: "127.0.0.1:0", workspace: "127.0.0.1:0"}
	if err := os.WriteFile(z.schema, []byte(encode.Raw().Table(deltaTable).SQL()), 0o644); err != nil {
		return nil, err
	}
	if z.ctl, err = control.Listen(socket); err != nil {
		return nil, err
	}
	if err := z.up(ctx); err != nil {
		z.close()
		return nil, err
	}
	r.opt.zerobusBlock, r.watch.log = z.block(), &logWatch{}
	return z, nil
}

// up gives streams a short life, so that kills also meet close signals.
func (z *fakeZerobus) up(ctx context.Context) error {
	z.cmd = exec.CommandContext(ctx, z.program, "dev", "zerobus", "--no-rows", "--stream-life", "2s", "--data-dir", z.dir,
		"--listen", z.endpoint, "--listen-workspace", z.workspace, z.schema)
	z.cmd.Env = []string{"TWG_FAULT_SOCKET=" + z.socket}
	said, err := z.cmd.StderrPipe()
	if err != nil {
		return err
	}
	if err := z.cmd.Start(); err != nil {
		return err
	}
	return z.readAddresses(said)
}

var servedAt = regexp.MustCompile(`(?s)http://([\d.:]+)".*http://([\d.:]+)"`)

func (z *fakeZerobus) readAddresses(said io.Reader) error {
	text := ""
	for lines := bufio.NewScanner(said); lines.Scan(); {
		text += lines.Text() + "\n"
		if m := servedAt.FindStringSubmatch(text); m != nil {
			z.endpoint, z.workspace = m[1], m[2]
			return nil
		}
	}
	return fmt.Errorf("twg dev zerobus has ended: %s", text)
}

// down kills the server at one of its fault points.
func (z *fakeZerobus) down(ctx context.Context, point string) error {
	ctx, cancel := context.WithTimeout(ctx, progressWithin)
	defer cancel()
	_, err := z.ctl.Wait(ctx, z.ctl.Arm(point, 1, anyProcess))
	z.kill()
	z.ctl.Disarm()
	return err
}

func (z *fakeZerobus) kill() {
	if z.cmd.Process != nil {
		z.cmd.Process.Kill()
		_ = z.cmd.Wait() // it reports the kill
	}
}

func (z *fakeZerobus) close() {
	z.kill()
	z.ctl.Close()
}

func (z *fakeZerobus) block() string {
	return fmt.Sprintf(`  sink "zerobus" "raw" {
    config {
      endpoint          = "http://%s"
      workspace_url     = "http://%s"
      client_id         = %q
      client_secret     = %q
      table             = %q
      rows              = "raw"
      streams           = 2
      max_message_bytes = "256KiB"
    }
  }
`, z.endpoint, z.workspace, zerobustest.ClientID, zerobustest.ClientSecret, deltaTable)
}
