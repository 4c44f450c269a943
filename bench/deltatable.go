package main

import (
	"bytes"
	"cmp"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"hash/crc32"
	"net/url"
	"strings"

	"google.golang.org/protobuf/encoding/protowire"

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
	_, err := zerobustest.ReadLog(t.dir, deltaName, 0, func(e zerobustest.Entry) (err error) {
		for i := 0; err == nil && i < len(e.Records); i++ {
			count, sum = count+1, sum+uint64(crc32.ChecksumIEEE(e.Records[i]))
			var row outputRow
			if err = row.readProto(e.Records[i]); err == nil {
				err = o.add(&row, seen)
			}
		}
		return err
	})
	o.content = fmt.Sprint(sum)
	return o, cmp.Or(err, checkCount("table holds", count, t.topics, t.options.Records))
}

// readProto skips the other columns. Decoding them all takes several times as long as
// a run, and the machine's speed would change between the two of a pair.
func (r *outputRow) readProto(record []byte) (err error) {
	const id, topic, partition, position = 1, 3, 5, 6
	for len(record) > 0 && err == nil {
		field, _, size := protowire.ConsumeField(record)
		if size < 0 {
			return fmt.Errorf("wrong result: a record is no message: %w", protowire.ParseError(size))
		}
		number, n := protowire.ConsumeVarint(record[1:size])
		switch text := record[1+max(n, 0) : size]; field {
		case id:
			_, err = hex.AppendDecode(r.ID[:0], bytes.ReplaceAll(text, []byte("-"), nil))
		case topic:
			r.Topic = string(text)
		case partition:
			r.Partition = int32(number)
		case position:
			r.Position = int64(number)
		}
		record = record[size:]
	}
	return err
}
