package main

import (
	"cmp"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"hash/crc32"
	"net/url"
	"strings"

	"github.com/twg-io/twg/plugins/zerobus/delta"
	"github.com/twg-io/twg/plugins/zerobus/encode"
	"github.com/twg-io/twg/plugins/zerobus/workspace"
	"github.com/twg-io/twg/plugins/zerobus/zerobustest"
)

const deltaName = "main.bench.raw"

// deltaTable is a table of a fake Zerobus server in this process. The server syncs
// each message but does not decode it, or it would set the pace for both contenders.
type deltaTable struct {
	server     *zerobustest.Server
	token      string
	descriptor []byte
}

func (d *deltaTable) close() {
	if d.server != nil {
		d.server.Close()
	}
}

func (d *deltaTable) prepare(ctx context.Context, t task) (err error) {
	d.close()
	raw := encode.Raw().Table(deltaName)
	if d.server, err = zerobustest.Start(zerobustest.Options{Dir: t.dir, Tables: []delta.Table{raw}, Unchecked: true}); err != nil {
		return err
	}
	layout, err := encode.Raw().Bind(raw.Columns, encode.Proto)
	if err == nil {
		d.descriptor, err = layout.Descriptor()
	}
	return errors.Join(err, d.fetchToken(ctx))
}

func (d *deltaTable) fetchToken(ctx context.Context) error {
	u, err := url.Parse(d.server.WorkspaceURL)
	if err == nil {
		ws := workspace.New(workspace.Config{URL: u, ID: "1", ClientID: zerobustest.ClientID, ClientSecret: zerobustest.ClientSecret})
		d.token, err = ws.WriteToken(deltaName).Get(ctx)
	}
	return err
}

func (d *deltaTable) sink(task) string {
	return fmt.Sprintf(`  sink "zerobus" "delta" {
    config {
      endpoint      = %q
      workspace_url = %q
      client_id     = %q
      client_secret = %q
      table         = %q
      rows          = "raw"
    }
  }
`, d.server.Endpoint, d.server.WorkspaceURL, zerobustest.ClientID, zerobustest.ClientSecret, deltaName)
}

func (d *deltaTable) yardstickArgs(task) []string {
	return []string{"-zerobus", strings.TrimPrefix(d.server.Endpoint, "http://"), "-table", deltaName, "-token", d.token, "-descriptor", hex.EncodeToString(d.descriptor)}
}

// read sums the records as they travelled.
func (d *deltaTable) read(_ context.Context, t task) (o output, _ error) {
	seen, count, sum := newSeen(t.topics, t.options.Records), int64(0), uint64(0)
	_, err := zerobustest.ReadLog(t.dir, deltaName, 0, func(e zerobustest.Entry) error {
		rows, err := e.Rows()
		for i := 0; err == nil && i < len(rows); i++ {
			r := rows[i].Raw()
			count, sum = count+1, sum+uint64(crc32.ChecksumIEEE(e.Records[i]))
			err = o.add(&outputRow{ID: r.ID, Topic: r.Topic, Partition: r.Partition, Position: r.Position}, seen)
		}
		return err
	})
	o.content = fmt.Sprint(sum)
	return o, cmp.Or(err, checkCount("table holds", count, t.topics, t.options.Records))
}
