package pages

import (
	"fmt"
	"io"
	"runtime"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/parquet-go/parquet-go"
)

func TestOneColumnKeepsAllCoresBusyAndThenWaits(t *testing.T) {
	for _, c := range []struct{ cores, valueBytes, busy, taken int }{
		{1, 400 << 10, 1, 3}, {2, 400 << 10, 2, 5}, {16, 400 << 10, 16, 37}, {2, 3 << 20, 1, 2},
	} {
		synctest.Test(t, func(t *testing.T) {
			codec, resume := codecOn(c.cores, "zstd", 1), make(chan struct{})
			var busy, taken atomic.Int64
			codec.newCompressor = func() compressor {
				return func([]byte) []byte { busy.Add(1); <-resume; return nil }
			}
			w := NewWriter(io.Discard, parquet.NewSchema("", parquet.Group{"c": parquet.String()}), codec, MaxPageBytes)
			go func() {
				for value := make([]byte, c.valueBytes); int(taken.Load()) <= c.taken; taken.Add(1) {
					w.Columns[0].Bytes(0, value)
				}
			}()
			synctest.Wait()
			if int(busy.Load()) != c.busy || int(taken.Load()) != c.taken {
				t.Errorf("%+v: %d cores are busy, and %d values were taken", c, busy.Load(), taken.Load())
			}
			close(resume) // the file is abandoned, and synctest fails if a goroutine stays
		})
	}
}

func TestWaitOutlastsTheWork(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		codec, resume := codecOn(2, "none", 1), make(chan struct{})
		defer close(resume)
		codec.run(0, func(compressor) { <-resume })
		var returned atomic.Bool
		go func() { codec.Wait(); returned.Store(true) }()
		if synctest.Wait(); returned.Load() {
			t.Error("Wait returned while a page was being encoded")
		}
	})
}

func liveBytes() int64 {
	var m runtime.MemStats
	runtime.GC()
	runtime.GC() // empties the pools
	runtime.ReadMemStats(&m)
	return int64(m.HeapAlloc)
}

func TestCompressorsHoldNoMoreThanIsPlanned(t *testing.T) {
	var page []byte
	for i := 0; len(page) < MaxPageBytes; i++ {
		page = fmt.Appendf(page, `{"id":%d}`, i*i)
	}
	for i, m := range zstdLevels {
		before, compress := liveBytes(), m.newCompressor()
		compress(page)
		if held := liveBytes() - before; held > m.stateBytes {
			t.Errorf("level %d holds %d bytes, planned are %d", i+1, held, m.stateBytes)
		}
		runtime.KeepAlive(compress)
	}
}

func TestUnknownCompression(t *testing.T) {
	if _, err := NewCodec("gzip", 1); err == nil {
		t.Error("gzip is accepted")
	}
}
