package source

import (
	"bytes"

	"github.com/twg-io/twg/plugins/file-source/split"
)

// manyPieces are more than stray carriage returns cut one line into.
const manyPieces = 8

// stretch is a text up to a newline, cut at carriage returns. Neither counts in a
// quoted field.
type stretch struct {
	pieces  [][]byte // without blank ones, up to manyPieces
	newline bool     // it was reached
}

func (s stretch) several() bool { return len(s.pieces) > 1 }

func (s stretch) many() bool { return len(s.pieces) == manyPieces }

// width is how many fields it has as one record.
func (s stretch) width(csv split.CSV) int {
	n := 1
	for _, piece := range s.pieces {
		n += len(csv.Fields(nil, piece)) - 1
	}
	return n
}

// stretches walks through a text, with a layout that splits at carriage returns.
type stretches struct {
	*layout
	rest []byte
	line int
}

func (w *stretches) next() (s stretch) {
	by := w.splitterAt(w.line)
	for w.line++; !s.newline && !s.many() && len(w.rest) > 0; {
		var r split.Record
		if r, s.newline = w.piece(by); !isBlank(r) && !w.namesDelimiter(r) {
			s.pieces = append(s.pieces, bytes.Clone(r.Value))
		}
	}
	return s
}

// isBlank includes NULs, which stand between CR and LF in UTF-16 that is read as bytes.
func isBlank(r split.Record) bool { return r.Skip || len(bytes.Trim(r.Value, "\x00")) == 0 }

func (w *stretches) nextNotBlank() stretch {
	for {
		if s := w.next(); len(s.pieces) > 0 || !s.newline {
			return s
		}
	}
}

func (w *stretches) piece(by split.Splitter) (r split.Record, newline bool) {
	r, ok := by.Next(w.rest)
	if ok {
		newline = bytes.IndexByte(w.rest[r.Len-w.charset.Unit:r.Len], '\n') >= 0
	} else {
		r, _ = w.charset.Splitter(split.Lines{SkipBlank: true}).Last(w.rest)
	}
	w.rest = w.rest[r.Len:]
	return r, newline
}
