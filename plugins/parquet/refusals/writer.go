// Package refusals keeps refused records in files of the raw columns.
//
// A file stands for the spans in its footer: it has every record in them that is
// refused. Where two files have a position, the newer one counts. So a retry takes
// records away by adding a file that stands for their positions and lacks them.
package refusals

import (
	"encoding/json"
	"io"
	"slices"
	"time"

	"github.com/twg-io/twg/plugins/parquet/rawfile"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/frame"
)

// header is added to each record's own, as the last. Its value is a note.
const header = "twg.refusal"

type note struct {
	At            time.Time           `json:"at"`
	Contract      string              `json:"contract"`
	Version       string              `json:"version"`
	Reason        sdk.RefusalReason   `json:"reason"`
	Rule          string              `json:"rule"`
	Detail        string              `json:"detail"`
	TimestampKind frame.TimestampKind `json:"timestamp_kind"`
}

// Writer writes one file.
type Writer struct {
	*rawfile.Writer
	builder frame.Builder
	encoded []byte
}

// NewWriter begins a file.
func NewWriter(to io.Writer, opt rawfile.Options) *Writer {
	return &Writer{Writer: rawfile.NewWriter(to, opt)}
}

// Add adds a record. Nothing of it is kept.
func (w *Writer) Add(r *sdk.RefusedRecord) error {
	why, err := json.Marshal(note{r.RefusedAt.UTC(), r.Contract, r.Version, r.Reason, r.Rule, r.Detail, r.Record.TimestampKind})
	if err != nil {
		return err
	}
	record := r.Record
	record.Headers = append(slices.Clip(record.Headers), frame.Header{Name: header, Value: why})
	view, err := w.frameOf(r.Stream, &record)
	if err != nil {
		return err
	}
	return w.Append(view, r.ID[:], r.Stream, 0, 1)
}

func (w *Writer) frameOf(s sdk.Stream, r *frame.Record) (_ frame.View, err error) {
	w.builder.Reset()
	w.builder.Append(w.builder.Stream(s), r)
	if w.encoded, err = w.builder.Encode(w.encoded[:0]); err != nil {
		return frame.View{}, err
	}
	return frame.Open(w.encoded)
}
