package ingest

import (
	"time"

	"google.golang.org/grpc/mem"
)

// loanBytes is the least size of a loan, except for a body that is smaller.
const loanBytes = 64 << 10

// loan is a piece of a message's body that gRPC holds. It is the pool to which gRPC returns
// the piece once it has written it, which shows that a large message is on its way.
type loan struct {
	mem.NopBufferPool
	of *Message
}

func (l loan) Put(*[]byte) {
	l.of.returned.Store(new(time.Now()))
	l.of.lent.Add(-1)
}

func (m *Message) loans() int { return max(len(m.body)/loanBytes, 1) }

func (m *Message) buffers() mem.BufferSlice {
	all, size := make(mem.BufferSlice, m.loans()), len(m.body)
	for i, from := 0, 0; i < len(all); i++ {
		to := size - (len(all)-1-i)*loanBytes
		all[i], from = mem.NewBuffer(new(m.body[from:to]), loan{of: m}), to
	}
	return all
}

// movedAt is when gRPC last wrote a piece of m, or zero.
func (m *Message) movedAt() time.Time {
	if at := m.returned.Load(); at != nil {
		return *at
	}
	return time.Time{}
}
