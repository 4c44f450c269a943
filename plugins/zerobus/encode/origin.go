package encode

import (
	"unsafe"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/frame"
)

// origin is the columns that say where a record came from.
func origin(prefix string) []sdk.Column {
	return []sdk.Column{
		column("_twg_record_id", sdk.TypeUUID), column(prefix+"cluster", sdk.TypeString), column(prefix+"topic", sdk.TypeString),
		column(prefix+"incarnation", sdk.TypeString), column(prefix+"partition", sdk.TypeInt32),
		column(prefix+"position", sdk.TypeInt64), column(prefix+"timestamp_ms", sdk.TypeInt64),
	}
}

// originCells are their values. Those of the stream are kept from row to row.
type originCells struct {
	frame  frame.View
	stream int
	id     [36]byte
	cells  [7]cell
}

func (o *originCells) of(b *sdk.Batch, i int) []cell {
	if k := b.Frame.StreamIndex(i); o.frame != b.Frame || o.stream != k {
		s, id := b.Frame.Stream(k), cell{s: unsafe.String(&o.id[0], len(o.id)), utf8: true}
		o.frame, o.stream = b.Frame, k
		o.cells = [7]cell{id, textCell(s.Cluster), textCell(s.Topic), textCell(s.Incarnation), {n: int64(s.Partition)}}
	}
	formatUUID(&o.id, (*[16]byte)(b.IDs[16*i:]))
	o.cells[5].n, o.cells[6].n = b.Frame.Position(i), b.Frame.TimestampMS(i)
	return o.cells[:]
}

func formatUUID(dst *[36]byte, id *[16]byte) {
	dst[8], dst[13], dst[18], dst[23] = '-', '-', '-', '-'
	for i, at := range &[16]uint8{0, 2, 4, 6, 9, 11, 14, 16, 19, 21, 24, 26, 28, 30, 32, 34} {
		*(*[2]byte)(dst[at:]) = hexPairs[id[i]]
	}
}

var hexPairs = func() (pairs [256][2]byte) {
	const digits = "0123456789abcdef"
	for b := range pairs {
		pairs[b] = [2]byte{digits[b>>4], digits[b&15]}
	}
	return pairs
}()
