package source

import (
	"time"

	"github.com/twg-io/twg/plugins/file-source/content"
	"github.com/twg-io/twg/sdk"
)

// A host that runs until it has caught up does not wait for the end of a line
// that nobody ends. It must not end, or wait for a stream, without a word of it.

// endsWithin is when such a host has ended that was told that there is nothing.
const endsWithin = 10 * time.Second

// held is the end of a file that is not delivered yet.
type held struct {
	bytes int64
	// cr: it is all of a short file with carriage returns, which do not count for
	// the first lines that identify a file.
	cr bool
}

const orReadOnce = ", or set follow = false to read files as they are"

// heldOf is for a file that lacks the lines that would identify it.
func (s *scanner) heldOf(in *content.Reader, size int64) held {
	if s.layout.endsLinesWithCR(in) {
		return held{bytes: size, cr: true}
	}
	end, err := lastLineEnd(in.File(), size)
	if err != nil {
		return held{} // it was cut, and is looked at again
	}
	return held{bytes: size - end}
}

func (h held) reason(path string) string {
	if h.cr {
		return path + " is held back, as its lines end with carriage returns and it has less than 4 KiB; save it with newlines" + orReadOnce
	}
	return "the last line of " + path + " has no newline; add one" + orReadOnce
}

// heldBack warns of a last line once, if the host may end without it. A whole file
// is named whenever it comes.
func (r *reader) heldBack(path string, h held) {
	if h.cr {
		r.log.Warn(h.reason("a file"), "file", path, "bytes_held_back", h.bytes)
	} else if r.table.isNews(path, h.bytes) {
		r.log.Warn("the last line of a file has no newline and is held back; add one"+orReadOnce, "file", path, "bytes_held_back", h.bytes)
	}
}

// isNews reports whether a last line is to be named in the log.
func (t *table) isNews(path string, n int64) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.hadAll || t.named[path] == n {
		return false
	}
	t.named[path] = n
	return true
}

// all notes that the host has, or is just being given, all that there is. The
// table is locked.
func (t *table) all() { t.hadAll, t.named = true, nil }

// noStream reports whether the host waits for a first stream.
func (t *table) noStream() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return !t.hadAll && len(t.streams) == 0
}

// tellNothing tells the host if there is nothing but lines that are held back: one
// that runs until it has caught up ends then, with the reason. To others that is
// no fault, and it would be shown as one, so it is taken back.
func (s *scanner) tellNothing() {
	name := s.onlyHeld()
	switch {
	case name == "":
		s.takeBack()
	case s.toldNothing.IsZero():
		s.toldNothing = time.Now()
		reason := "there is no record yet, and " + s.places[name].held.reason(s.root.join(name))
		s.notify(noRecord, sdk.Topic{Name: s.stream(name, "").Topic, Presence: sdk.TopicAbsent, Reason: reason})
	case time.Since(s.toldNothing) >= endsWithin:
		s.table.locked(s.table.all)
		s.takeBack()
	}
}

func (s *scanner) takeBack() {
	if !s.toldNothing.IsZero() {
		s.toldNothing = time.Time{}
		s.notify(noRecord, sdk.Topic{})
	}
}

// onlyHeld is the first file with a line that is held back, if there is no stream.
func (s *scanner) onlyHeld() (first string) {
	if !s.table.noStream() {
		return ""
	}
	for name, p := range s.places {
		if p.held.bytes > 0 && (first == "" || name < first) {
			first = name
		}
	}
	return first
}
