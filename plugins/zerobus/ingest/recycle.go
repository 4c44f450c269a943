package ingest

import "sync"

// Bodies from this size on are reused, in multiples of it.
const bodyStep = 128 << 10

var bodies sync.Pool // of *[]byte

func newBody(room int) []byte {
	if room < bodyStep {
		return make([]byte, 0, room)
	}
	if b, ok := bodies.Get().(*[]byte); ok && cap(*b) >= room {
		return (*b)[:0]
	}
	return make([]byte, 0, (room/bodyStep+1)*bodyStep)
}

// recycle gives up the body of an acknowledged message, unless gRPC may still read
// it or it is part of another's.
func (m *Message) recycle() {
	if m.lent.Load() == 0 && !m.suspect && cap(m.body) >= bodyStep {
		bodies.Put(new(m.body))
	}
}
