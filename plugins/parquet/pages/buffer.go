package pages

import (
	"math/bits"
	"sync"
)

// Buffers are reused by size, in powers of two: a column with few values holds little,
// and a busy one allocates nothing.
const smallestClass, largestClass = 8, 21

var buffers [largestClass + 1]sync.Pool

func classOf(size int) int { return max(smallestClass, bits.Len(uint(size-1))) }

// buffer returns an empty slice with room for size bytes.
func buffer(size int) []byte {
	class := classOf(size)
	if size == 0 || class > largestClass {
		return make([]byte, 0, size)
	}
	if b, ok := buffers[class].Get().(*[]byte); ok {
		return (*b)[:0]
	}
	return make([]byte, 0, 1<<class)
}

// recycle takes a slice that nobody uses any more.
func recycle(b []byte) {
	if class := classOf(cap(b)); class <= largestClass && cap(b) == 1<<class {
		buffers[class].Put(&b)
	}
}

// grow replaces b by a copy with room for more bytes.
func grow(b []byte, more int) []byte {
	defer recycle(b)
	return append(buffer(len(b)+max(more, len(b)/4)), b...)
}
