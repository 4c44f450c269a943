package lane

import (
	"slices"

	"github.com/twg-io/twg/sdk/coverage"
)

// maxWritten limits a session's written but unflushed spans. A sink that ignores
// Flush is sent nothing more, so the buffer fills and the lane sheds.
const maxWritten = 4096

// written lists spans that the sink has written but not flushed. They are not
// coverage yet: if the session ends, recovery rebuilds them.
type written []writtenSpan

type writtenSpan struct {
	seq    uint64
	stream *stream
	held   []coverage.Interval
	rows   int64
}

func (w written) full() bool { return len(w) >= maxWritten }

// take removes and returns what a Flush of everything up to seq vouches for.
func (w *written) take(seq uint64) (out written) {
	*w = slices.DeleteFunc(*w, func(s writtenSpan) bool {
		if s.seq <= seq {
			out = append(out, s)
		}
		return s.seq <= seq
	})
	return out
}

func (w written) positions() (n int64) {
	for _, s := range w {
		for _, i := range s.held {
			n += i.Next - i.From
		}
	}
	return n
}

// handleFlushed turns what ses has written up to seq into coverage.
func (l *Lane) handleFlushed(ses *session, seq uint64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if ses.sent == nil {
		return // the session is over; recovery resends its unflushed writes
	}
	for _, s := range ses.written.take(seq) {
		s.stream.held = append(s.stream.held, s.held...)
		ses.madeDurable = true
	}
	wake(l.wakeRecorder)
	wake(l.wakeWriter)
	wake(l.wakeDrain)
}

// shedUnflushed sheds what the session has written and not flushed: its target may
// lose it. l.mu is held.
func (l *Lane) shedUnflushed(ses *session) {
	seqs := map[uint64]bool{}
	for _, s := range ses.written {
		seqs[s.seq] = true
		l.stat.ShedRows += s.rows
		if l.draining { // nobody records the floor any more
			l.stat.Unanswered += s.rows
		}
	}
	l.stat.Sheds += int64(len(seqs))
	if len(seqs) > 0 {
		l.log.Warn("the session ended before the secondary had flushed what it had written; recovery sends it again", "positions", ses.written.positions())
		wake(l.wakeRecorder)
	}
	ses.written = nil
}
