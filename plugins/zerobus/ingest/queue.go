package ingest

import (
	"slices"
	"sync"
)

// queue holds the unacknowledged messages, oldest first. Any goroutine may push;
// only the stream's own removes.
type queue struct {
	maxBytes, maxMessages int
	pushed                chan struct{}

	mu       sync.Mutex
	messages []*Message
	size     int
	shrunk   chan struct{} // closed and replaced at each removal
}

func newQueue(maxBytes, maxMessages int) *queue {
	return &queue{maxBytes: maxBytes, maxMessages: maxMessages, pushed: make(chan struct{}, 1), shrunk: make(chan struct{})}
}

// push returns nil if it took m, or else a channel that says when to try again. An
// empty queue takes a message of any size.
func (q *queue) push(m *Message) <-chan struct{} {
	q.mu.Lock()
	defer q.mu.Unlock()
	if n := len(q.messages); n > 0 && (n >= q.maxMessages || q.size+m.memory() > q.maxBytes) {
		return q.shrunk
	}
	q.messages, q.size = append(q.messages, m), q.size+m.memory()
	select {
	case q.pushed <- struct{}{}:
	default:
	}
	return nil
}

// at returns nil beyond the end.
func (q *queue) at(i int) *Message {
	q.mu.Lock()
	defer q.mu.Unlock()
	if i >= len(q.messages) {
		return nil
	}
	return q.messages[i]
}

func (q *queue) empty() bool { return q.at(0) == nil }

// pop removes the oldest message and puts parts, if any, in its place.
func (q *queue) pop(parts ...*Message) *Message {
	q.mu.Lock()
	defer q.mu.Unlock()
	m := q.messages[0]
	q.messages, q.size = slices.Replace(q.messages, 0, 1, parts...), q.size-m.memory()
	for _, p := range parts {
		q.size += p.memory()
	}
	close(q.shrunk)
	q.shrunk = make(chan struct{})
	return m
}
