package sample

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/twg-io/twg/host/contract/spec"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/frame"
)

// FileOptions say how to read a file.
type FileOptions struct {
	Records int
	// Topic and Time are what the records pretend to have.
	Topic string
	Time  time.Time
	// Format is empty to go by the content. In a primitive one, each line is a record.
	Format spec.Format
	// At is the JSON pointer of the list of records in a document, "/" if the
	// document is the record, or empty to guess.
	At string
}

// file is a file's text on its way into a sample.
type file struct {
	Sample
	options FileOptions
	text    []byte
	// cut says that the text is only the file's beginning.
	cut bool
	// lines is the number of line ends before the offset counted.
	lines, counted int
}

// FromFile reads JSON lines, JSON documents or CSV.
func FromFile(r io.Reader, o FileOptions) (*Sample, error) {
	f := &file{options: o}
	if err := f.load(r); err != nil {
		return nil, err
	}
	if err := f.split(); err != nil {
		return nil, err
	}
	if len(f.Records) == 0 {
		return nil, errors.New("there are no records")
	}
	return &f.Sample, nil
}

func (f *file) split() error {
	text := bytes.TrimSpace(f.text)
	switch {
	case len(text) == 0:
		return nil
	case f.options.Format == spec.CSV:
		return f.splitCSV()
	case f.options.Format.Primitive(), f.options.At == "" && isJSONLines(text):
		f.splitLines()
		return nil
	case f.options.Format == spec.JSON || looksLikeJSON.Match(text):
		return f.splitDocuments()
	}
	return f.splitCSV()
}

func (f *file) full() bool { return len(f.Records) >= f.options.Records }

// span is a record's place in the text.
type span struct{ from, to int }

// add takes records in the order of the text.
func (f *file) add(at span, headers ...frame.Header) {
	if f.full() {
		return
	}
	f.lines, f.counted = f.lines+bytes.Count(f.text[f.counted:at.from], newline), at.from
	f.Records = append(f.Records, Record{
		Stream: sdk.Stream{Cluster: "sample", Topic: f.options.Topic}, Where: fmt.Sprintf("line %d", f.lines+1),
		Record: frame.Record{
			Position: int64(at.from), TimestampMS: f.options.Time.UnixMilli(), TimestampKind: frame.TimestampCreate,
			Value: f.text[at.from:at.to], Headers: headers,
		},
	})
}

var newline = []byte("\n")

func (f *file) lineAt(offset int) int {
	return bytes.Count(f.text[:min(offset, len(f.text))], newline) + 1
}

// wholeLines leaves out a last line that the size limit has cut.
func (f *file) wholeLines() []byte {
	if f.cut {
		return f.text[:bytes.LastIndexByte(f.text, '\n')+1]
	}
	return f.text
}
