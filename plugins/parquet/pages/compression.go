package pages

import (
	"github.com/klauspost/compress/s2"
	"github.com/klauspost/compress/zstd"
	"github.com/parquet-go/parquet-go/format"
)

// Compressions are the names that NewCodec knows.
var Compressions = []string{"zstd", "snappy", "none"}

// compressor compresses one page at a time, into a new buffer. Nil: no compression.
type compressor func(page []byte) []byte

// method is a compression at a level.
type method struct {
	format        format.CompressionCodec
	stateBytes    int64 // of one compressor
	newCompressor func() compressor
}

var zstdLevels = []method{
	zstdMethod(zstd.SpeedFastest, 2<<20),
	zstdMethod(zstd.SpeedDefault, 4<<20),
	zstdMethod(zstd.SpeedBetterCompression, 7<<20),
	zstdMethod(zstd.SpeedBestCompression, 37<<20),
}

func methodOf(name string, level int) (_ method, known bool) {
	switch name {
	case "zstd":
		return zstdLevels[min(max(level, 1), len(zstdLevels))-1], true
	case "snappy":
		return method{format.Snappy, 1 << 20, func() compressor { return snappy }}, true
	}
	return method{format.Uncompressed, 0, func() compressor { return nil }}, name == "none"
}

func snappy(page []byte) []byte { return s2.EncodeSnappy(buffer(s2.MaxEncodedLen(len(page))), page) }

// zstdMethod has a window of one page; the default would take 8 to 16 MiB a core.
func zstdMethod(level zstd.EncoderLevel, stateBytes int64) method {
	return method{format.Zstd, stateBytes, func() compressor {
		e, err := zstd.NewWriter(nil, zstd.WithEncoderLevel(level), zstd.WithWindowSize(MaxPageBytes),
			zstd.WithEncoderConcurrency(1), zstd.WithZeroFrames(true), zstd.WithEncoderCRC(false))
		if err != nil {
			panic(err) // the options are constants
		}
		return func(page []byte) []byte { return e.EncodeAll(page, buffer(e.MaxEncodedSize(len(page)))) }
	}}
}
