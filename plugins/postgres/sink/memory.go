package sink

import "github.com/twg-io/twg/sdk"

const (
	// connectionBytes are a connection's: its buffers, the rows of a COPY that
	// are being encoded, what is known of its streams.
	connectionBytes = 1 << 20
	// spanBytes are for the spans of the batches that wait for Write, where thousands
	// of partitions trickle.
	spanBytes = 10 << 20
	// largeFrames are those of one record that is larger than a frame: as it
	// arrives, as it waits, and as a row that is encoded, in a buffer that grows
	// by copying; for each connection one more that waits and one that is
	// written.
	largeFrames           = 4
	largeFramesConnection = 2
	// replayBytes are a Replay's: the server's messages, a frame that is built
	// (which grows by copying), the one that is sent.
	replayBytes = 5 << 20
)

// memory is what waits for Write, and for each connection what waits for it and
// what it writes. Buffers that frames arrive in are up to a quarter larger than
// they are.
func (s Settings) memory() sdk.Memory {
	connections := int64(s.mostConnections())
	frames := sdk.SinkCredit + int64(sdk.DefaultLimits.FrameBytes) + 2*connections*int64(s.MaxTxBytes)
	return sdk.Memory{
		Usual:  sdk.Garbage * (frames*5/4 + spanBytes + connections*connectionBytes),
		Frames: sdk.Garbage * (largeFrames + largeFramesConnection*s.mostConnections()),
		Replay: sdk.Garbage * replayBytes,
	}
}

// typedRowBytes are what a transaction keeps of a row besides its values: references
// to it, and its entries among the keys and the notes.
const typedRowBytes = 512

// typedMemory adds, for each connection, the rows of a transaction once more and
// twice as large: as keys, or encoded as statements when a table refuses some. A
// large record can be there whole and as a row.
func (s Settings) typedMemory() sdk.Memory {
	m, connections := s.memory(), int64(s.mostConnections())
	rows := max(min(int64(s.MaxTxRows), int64(s.MaxTxBytes)/minRowBytes), int64(sdk.DefaultLimits.FrameRecords))
	return sdk.Memory{
		Usual:   m.Usual + sdk.Garbage*connections*rows*typedRowBytes,
		Extreme: sdk.Garbage * connections * 2 * int64(s.MaxTxBytes),
		Frames:  2 * m.Frames,
	}
}

// minRowBytes are what a frame needs for a record without a payload.
const minRowBytes = 32
