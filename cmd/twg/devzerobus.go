package main

import (
	"context"
	"fmt"
	"os"
	"sync"
	"time"

	"github.com/twg-io/twg/host/contract/preview"
	"github.com/twg-io/twg/plugins/zerobus/zerobustest"
)

type devZerobusCmd struct {
	Listen          string        `default:"127.0.0.1:9470" help:"Address of the endpoint; port 0 takes a free one." placeholder:"HOST:PORT"`
	ListenWorkspace string        `default:"127.0.0.1:9471" help:"Address of the workspace, for tokens and schemas." placeholder:"HOST:PORT"`
	DataDir         string        `help:"Keep the tables in this directory; default: until the server ends." placeholder:"DIR"`
	StreamLife      time.Duration `default:"15m" help:"Ask a client to reconnect after this long."`
	NoRows          bool          `help:"Do not print the rows that come."`
	File            string        `arg:"" help:"File of CREATE TABLE statements."`
}

func (c *devZerobusCmd) Run(ctx context.Context, a *app) error {
	o, err := c.options(a)
	if err != nil {
		return usageError("%w", err)
	}
	if o.Dir == "" {
		if o.Dir, err = os.MkdirTemp("", "twg-zerobus-"); err != nil {
			return err
		}
		defer os.RemoveAll(o.Dir)
	}
	return serveZerobus(ctx, a, o)
}

func (c *devZerobusCmd) options(a *app) (zerobustest.Options, error) {
	o := zerobustest.Options{Listen: c.Listen, ListenWorkspace: c.ListenWorkspace, Dir: c.DataDir, StreamLife: c.StreamLife}
	if !c.NoRows {
		o.Stored = rowPrinter(a)
	}
	text, err := os.ReadFile(c.File)
	if err != nil {
		return o, err
	}
	if o.Tables, err = zerobustest.ParseSQL(string(text)); err != nil {
		return o, fmt.Errorf("%s: %w", c.File, err)
	}
	return o, nil
}

func rowPrinter(a *app) func(string, zerobustest.Row) {
	var mu sync.Mutex
	return func(table string, row zerobustest.Row) {
		mu.Lock()
		defer mu.Unlock()
		fmt.Fprintln(a.stdout, table, preview.Printable(row.String()))
	}
}

func serveZerobus(ctx context.Context, a *app, o zerobustest.Options) error {
	server, err := zerobustest.Start(o)
	if err != nil {
		return &exitError{exitEnvironment, err}
	}
	defer server.Close()
	fmt.Fprintf(a.stderr, `twg dev zerobus is a fake for trying twg out. Settings for the sink:
  endpoint      = %q
  workspace_url = %q
  client_id     = %q
  client_secret = %q
`, server.Endpoint, server.WorkspaceURL, zerobustest.ClientID, zerobustest.ClientSecret)
	<-ctx.Done()
	return nil
}
