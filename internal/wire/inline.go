package wire

import (
	"sync/atomic"

	"google.golang.org/grpc/mem"
)

// smallPayload is what is cheaper to copy than to send as a buffer of its own
// (gRPC does not count references of buffers below its own threshold).
const smallPayload = 4 << 10

// attach returns the buffers of a message: head, then the payload. release is called
// once when the payload's memory is no longer read.
func attach(head *[]byte, payload [][]byte, release func()) mem.BufferSlice {
	if len(payload[0]) < smallPayload {
		*head, payload = append(*head, payload[0]...), payload[1:]
	}
	done := after(len(payload)+1, release)
	defer done()
	out := mem.BufferSlice{mem.NewBuffer(head, pool)}
	for _, part := range payload {
		out = append(out, lend(part, done))
	}
	return out
}

// lend returns a buffer with the bytes of part, and calls done once part is no
// longer read.
func lend(part []byte, done func()) mem.Buffer {
	if len(part) < smallPayload {
		defer done()
		return mem.Copy(part, pool)
	}
	return mem.NewBuffer(&part, onFree(done))
}

// after returns a function whose nth call calls f.
func after(n int, f func()) func() {
	var calls atomic.Int64
	return func() {
		if calls.Add(1) == int64(n) {
			f()
		}
	}
}

// take returns the payload of n bytes at r, in memory that recycle takes.
func take(r *reader, n int) []byte {
	b := pool.Get(n)
	r.copy(*b)
	return *b
}

// recycle gives a payload's memory back.
func recycle(payload []byte) {
	if payload != nil {
		pool.Put(&payload)
	}
}

// onFree is a pool that is told when the last reference to a buffer is gone.
type onFree func()

func (f onFree) Get(n int) *[]byte { return pool.Get(n) }
func (f onFree) Put(*[]byte)       { f() }
