// Command twg-plugin-jsonl-later is a sink that is not durable at receipt: it
// gathers lines in memory and writes and fsyncs them when the host asks it to
// flush. It can be a secondary, with durable = false. docs/plugin-guide.md,
// "Capabilities", says what such a sink owes the host.
package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/frame"
	"github.com/twg-io/twg/sdk/serve"
	"github.com/twg-io/twg/sdk/sinkkit"
)

func main() { serve.Main(&later{}) }

type later struct {
	Path string `twg:"path,required" validate:"min=1" doc:"file to append to; its directory must exist"`
}

// line is a record. A line that cannot be read is what a crash has left of one.
type line struct {
	ID        string
	Topic     string
	Partition int32
	frame.Record
}

// maxLines bounds what waits in memory: above it the sink flushes by itself.
const maxLines = 4 << 20

func (l *later) Describe() sdk.Description {
	return sdk.Description{Name: "jsonl-later", Version: "0.1.0", Kind: sdk.KindSink,
		Doc: "Records as lines of JSON, written and fsynced when the host asks for it. A crash can repeat lines.", Schema: sdk.SchemaOf(later{})}
}

func (l *later) Configure(set sdk.Settings) (sdk.Capabilities, sdk.Diagnostics) {
	diags := set.Decode(l)
	caps := sdk.Capabilities{DurableFlush: true, AppendOnly: true, Shapes: []sdk.Shape{sdk.ShapeRaw}, Targets: []string{"file " + l.Path}}
	return caps, diags
}

func (l *later) Open(_ context.Context, ses sdk.Session) (sdk.Writer, error) {
	return sinkkit.Deferred(ses, &buffer{path: l.Path}), nil
}

// buffer is a session's sinkkit.Buffer. What it has not synced dies with it.
type buffer struct {
	path  string
	lines bytes.Buffer
}

func (w *buffer) Add(_ context.Context, b *sdk.Batch) (full bool, err error) {
	for i := range sinkkit.Rows(b.RowRanges()) {
		stream := b.Frame.Stream(b.Frame.StreamIndex(i))
		l := line{ID: fmt.Sprintf("%x", b.ID(i)), Topic: stream.Topic, Partition: stream.Partition}
		b.Frame.Record(i, &l.Record)
		if err := json.NewEncoder(&w.lines).Encode(l); err != nil {
			return false, err
		}
	}
	return w.lines.Len() > maxLines, nil
}

func (w *buffer) Sync(context.Context) error {
	if w.lines.Len() == 0 {
		return nil
	}
	if err := appendDurably(w.path, w.lines.Bytes()); err != nil {
		return sdk.Errorf(sdk.KindRetryable, "append to "+w.path, "%w", err)
	}
	w.lines.Reset()
	return nil
}

// appendDurably appends whole lines in one write, so that two processes may
// append beside each other. It begins with an empty line: what a crash has left
// of a line stays a line of its own.
func appendDurably(path string, lines []byte) error {
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o644)
	if err != nil {
		return err
	}
	defer f.Close()
	if _, err := f.Write(append([]byte("\n"), lines...)); err != nil {
		return err
	}
	if err := f.Sync(); err != nil {
		return err
	}
	d, err := os.Open(filepath.Dir(path))
	if err != nil {
		return err
	}
	defer d.Close()
	return d.Sync()
}
