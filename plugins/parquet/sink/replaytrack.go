package sink

import (
	"encoding/binary"
	"fmt"

	"github.com/twg-io/twg/plugins/parquet/parts"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/frame"
	"github.com/twg-io/twg/sdk/sinkkit"
)

// track is one window of a replay.
type track struct {
	sdk.Window
	framer *sinkkit.Framer
	left   []parts.Piece // ascending
	begun  bool          // the framer is inside left[0]
	prefix []byte
}

// ahead returns the next pieces, as far as they are in one file.
func (t *track) ahead(file parts.Part) []parts.Piece {
	n := 0
	for n < len(t.left) && t.left[n].Part == file {
		n++
	}
	return t.left[:n]
}

// add takes the next row, which lies in a piece that is left.
func (t *track) add(rec *frame.Record, id []byte) error {
	if err := t.checkID(rec.Position, id); err != nil {
		return err
	}
	if err := t.passTo(rec.Position); err != nil {
		return err
	}
	if err := t.begin(); err != nil {
		return err
	}
	return t.framer.Add(rec, id)
}

func (t *track) begin() error {
	if t.begun {
		return nil
	}
	t.begun = true
	return t.framer.Begin(t.left[0].From)
}

// passTo ends the pieces below a position, and with the last one the window.
func (t *track) passTo(position int64) error {
	for len(t.left) > 0 && t.left[0].Next <= position {
		if err := t.begin(); err != nil {
			return err
		}
		t.framer.End(t.left[0].Next)
		t.left, t.begun = t.left[1:], false
	}
	if len(t.left) == 0 {
		return t.framer.Release()
	}
	return nil
}

// checkID holds a record id against the row: its stream's 16 bits are those of
// the other rows, and its 48 bits are the position.
func (t *track) checkID(position int64, id []byte) error {
	if t.prefix == nil {
		t.prefix = []byte{id[0], id[1]}
	}
	if [2]byte(id) != [2]byte(t.prefix) || int64(binary.BigEndian.Uint64(id)&(1<<48-1)) != position {
		return fmt.Errorf("position %d of %s has record id %x, which is of another row", position, t.Stream, id)
	}
	return nil
}
