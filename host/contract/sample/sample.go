// Package sample takes the first records of a file or a source, without moving
// any position.
package sample

import (
	"fmt"

	"github.com/twg-io/twg/host/contract/value"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/frame"
)

// MaxBytes bounds what is read of a file, or of the streams that are read together.
const MaxBytes = 64 << 20

// Sample is some records, grouped by stream.
type Sample struct {
	Records []Record
	// Delimiter is that of a CSV file, or of a source that reads CSV without a header.
	Delimiter string
	// Notes say what was assumed or left out in reading.
	Notes []string
}

// Record is a record with its origin.
type Record struct {
	frame.Record
	Stream sdk.Stream
	// Where names the record for people: by its line, or by stream and position.
	Where string
}

// Columns is the header line of a CSV record, or nil.
func (r Record) Columns() []byte {
	for _, h := range r.Headers {
		if h.Name == value.CSVHeader {
			return h.Value
		}
	}
	return nil
}

// Frame has one row for each record, in their order.
func (s *Sample) Frame() (frame.View, error) {
	var b frame.Builder
	for _, r := range s.Records {
		b.Append(b.Stream(r.Stream), &r.Record)
	}
	encoded, err := b.Encode(nil)
	if err != nil {
		return frame.View{}, err
	}
	return frame.Open(encoded)
}

func (s *Sample) note(format string, args ...any) {
	s.Notes = append(s.Notes, fmt.Sprintf(format, args...))
}
