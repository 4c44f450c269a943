package sink

import (
	"github.com/twg-io/twg/plugins/parquet/pages"
	"github.com/twg-io/twg/plugins/parquet/rawfile"
	"github.com/twg-io/twg/plugins/parquet/tablefile"
	"github.com/twg-io/twg/plugins/parquet/tablelog"
	"github.com/twg-io/twg/sdk"
)

const (
	// files hold row groups at a time: see writer.
	files = 2
	// These frames are those of one record that is larger than a frame: as it
	// arrives, as it waits, and for each file in its column's page, while it
	// is encoded, and compressed.
	waitingFrames, writerFrames = 2, 3
	// replayBytes are a Replay's: a page of each column and what expands it, and
	// frames; rowBytes are for each row that is looked up at once (rawfile.Rows).
	replayBytes = 24 << 20
	rowBytes    = 32
	// logBytes is what is known of the directory: coverage, and which commit
	// holds what.
	logBytes = 4 << 20
)

// memory is what waits for Write, what the cores compress with, and for each of two
// files and a merge a row group's pages and the buffers of its columns.
// As a rule pages take half of what their rows
// take; in the extreme nothing is gained by compressing them.
func (s Settings) memory() sdk.Memory {
	waiting := (sdk.SinkCredit + int64(sdk.DefaultLimits.FrameBytes)) * 5 / 4
	group := min(rawfile.RowGroupBytes, int64(s.MaxFileBytes))
	usual := group / 2
	if s.Compression == "none" {
		usual = group
	}
	writers, reading := int64(files), int64(0)
	if s.MergeAfterFiles > 0 {
		writers, reading = files+1, replayBytes
	}
	known, most := s.tableBytes(group)
	m := sdk.Memory{
		Usual:   sdk.Garbage * (waiting + writers*(usual+rawfile.WriterBytes+known) + pages.CodecBytes(s.Compression, s.Level) + reading + logBytes),
		Extreme: sdk.Garbage * writers * (group - usual + most - known),
		Frames:  sdk.Garbage * (waitingFrames + writerFrames*int(writers)),
	}
	if !s.typed() {
		m.Replay = sdk.Garbage * (replayBytes + int64(s.MaxFileRows)*rowBytes)
	}
	return m
}

// tableBytes is what the files of one typed commit take besides their row groups, which
// together are no larger than one: for the tables that are known, and for as many as
// further topics can bring.
func (s Settings) tableBytes(group int64) (known, most int64) {
	var tables, leaves int64
	for _, c := range s.contracts {
		tables += int64(max(1, len(s.naming().Known(&c))))
		leaves = max(leaves, int64(tablefile.Leaves(c.Columns)))
	}
	of := func(n int64) int64 {
		return n*(tablefile.WriterBytes+leaves*tablefile.LeafBytes) + min(n*leaves*tablefile.PageBytes, 2*group)
	}
	if known = of(min(tables, tablelog.MaxFiles)); s.naming().ByTopic() {
		tables = max(tables, 2*tablelog.MaxFiles)
	}
	return known, of(tables)
}
