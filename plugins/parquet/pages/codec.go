package pages

import (
	"context"
	"fmt"
	"runtime"

	"github.com/parquet-go/parquet-go/format"
	"golang.org/x/sync/semaphore"
)

const (
	// MaxPageBytes is the largest page size. Only a page's last row can go beyond it.
	MaxPageBytes = 512 << 10
	// queuedBytes are, for each core, a page that is being encoded and one that waits.
	queuedBytes = 2*MaxPageBytes + 128<<10
	// scratchBytes are a page with its levels, and the same compressed.
	scratchBytes = 3 * MaxPageBytes
	// maxCodecBytes limits the cores that a Codec uses.
	maxCodecBytes = 160 << 20
)

// Codec encodes and compresses the pages of any number of Writers, on a bounded number
// of cores and in bounded memory. With a nil Codec the caller encodes them, uncompressed.
type Codec struct {
	method
	room  *semaphore.Weighted // bytes of pages that are not done
	cores chan struct{}       // holds a token for each that is busy
	idle  chan compressor
}

// NewCodec returns the codec of one of the Compressions, for GOMAXPROCS cores. level is
// zstd's: 1 (fastest) to 4.
func NewCodec(name string, level int) (*Codec, error) {
	m, ok := methodOf(name, level)
	if !ok {
		return nil, fmt.Errorf("compression %q is not one of zstd, snappy, none", name)
	}
	n := m.usableCores()
	return &Codec{m, semaphore.NewWeighted(n * queuedBytes), make(chan struct{}, n), make(chan compressor, n)}, nil
}

// CodecBytes is the most that such a Codec holds, unless a row is larger than a page.
func CodecBytes(name string, level int) int64 {
	m, _ := methodOf(name, level)
	return m.usableCores() * m.coreBytes()
}

func (m method) coreBytes() int64 { return queuedBytes + scratchBytes + m.stateBytes }

func (m method) usableCores() int64 {
	return min(int64(runtime.GOMAXPROCS(0)), maxCodecBytes/m.coreBytes())
}

func (c *Codec) code() format.CompressionCodec {
	if c == nil {
		return format.Uncompressed
	}
	return c.format
}

func (c *Codec) roomBytes() int64 { return int64(cap(c.cores)) * queuedBytes }

// run starts work on size bytes as soon as there is room. What is larger than all the
// room runs alone.
func (c *Codec) run(size int, work func(compressor)) {
	if c == nil {
		work(nil)
		return
	}
	release := c.reserve(min(max(int64(size), 16<<10), c.roomBytes())) // a goroutine takes memory too
	go func() {
		defer release()
		c.cores <- struct{}{}
		compress := c.compressor()
		work(compress)
		c.idle <- compress
		<-c.cores
	}()
}

// reserve needs no context: the work that it waits for never waits for I/O.
func (c *Codec) reserve(size int64) (release func()) {
	_ = c.room.Acquire(context.Background(), size)
	return func() { c.room.Release(size) }
}

func (c *Codec) compressor() compressor {
	select {
	case compress := <-c.idle:
		return compress
	default:
		return c.newCompressor()
	}
}

// Wait returns when all pages so far are done, those of abandoned files too.
func (c *Codec) Wait() { c.reserve(c.roomBytes())() }
