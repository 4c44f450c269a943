package framing

import "strconv"

// Syslog takes both framings of RFC 6587, record by record: a decimal length, a space
// and that many bytes, or else a line.
// It serves one connection.
type Syslog struct {
	Most int
	// Stateless reads a record the same wherever a connection begins, as resume needs it.
	Stateless bool
	// uncounted: a message came as a line. Such a peer passes on the line breaks within
	// its messages, and what follows one may begin with a number.
	uncounted bool
}

// countDigits is the most that a length has.
const countDigits = 10

// Next implements Decoder.
func (s *Syslog) Next(b []byte) ([]byte, int, error) {
	s.uncounted = s.uncounted || !s.Stateless && beginsMessage(b)
	from, undecided := behindCount(b)
	switch {
	case undecided:
		return nil, 0, nil
	case from == 0, s.uncounted && !IsCounted(b):
		return Lines{Most: s.Most}.Next(b)
	}
	size, _ := strconv.ParseInt(string(b[:from-1]), 10, 64) // only digits, and few
	return counted(b, from, size, s.Most)
}

// IsCounted reports whether b begins with a syslog message behind its length.
func IsCounted(b []byte) bool {
	from, _ := behindCount(b)
	return from > 0 && beginsMessage(b[from:])
}

// beginsMessage looks for a priority, such as <14>.
func beginsMessage(b []byte) bool { return len(b) > 1 && b[0] == '<' && '0' <= b[1] && b[1] <= '9' }

// behindCount is 0 if there is no length.
func behindCount(b []byte) (from int, undecided bool) {
	n := 0
	for n < min(len(b), countDigits) && '0' <= b[n] && b[n] <= '9' && b[0] != '0' {
		n++
	}
	if n > 0 && n < len(b) && b[n] == ' ' {
		return n + 1, false
	}
	return 0, n > 0 && n == len(b)
}
