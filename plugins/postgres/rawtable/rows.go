package rawtable

import (
	"github.com/twg-io/twg/plugins/postgres/copyrow"
	"github.com/twg-io/twg/sdk"
)

// Segment is rows [From, To) of one batch's frame, all of one stream.
type Segment struct {
	Batch    *sdk.Batch
	Stream   copyrow.Stream
	From, To int
}

// Rows is a list of rows, by reference: nothing of a frame is copied before it
// is encoded.
type Rows []Segment

// Len counts the rows.
func (r Rows) Len() int {
	n := 0
	for _, s := range r {
		n += s.To - s.From
	}
	return n
}

// Slice is rows [from, to).
func (r Rows) Slice(from, to int) Rows {
	var out Rows
	for _, s := range r {
		n := s.To - s.From
		a, b := min(max(from, 0), n), min(max(to, 0), n)
		if a < b {
			out = append(out, Segment{s.Batch, s.Stream, s.From + a, s.From + b})
		}
		from, to = from-n, to-n
	}
	return out
}

// At returns row i's segment, and its place in the frame.
func (r Rows) At(i int) (Segment, int) {
	for _, s := range r {
		if n := s.To - s.From; i < n {
			return s, s.From + i
		} else {
			i -= n
		}
	}
	panic("rawtable: row out of range")
}

// encoder gives the rows one by one.
func (r Rows) encoder() copyrow.Next {
	var s Segment
	return func(dst []byte) ([]byte, error) {
		for ; s.From == s.To; s, r = r[0], r[1:] {
			if len(r) == 0 {
				return dst, copyrow.ErrDone
			}
		}
		dst = copyrow.Append(dst, s.Stream, s.Batch.Frame, s.From, s.Batch.IDs[16*s.From:])
		s.From++
		return dst, nil
	}
}
