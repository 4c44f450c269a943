package value

import (
	"errors"
	"fmt"
	"strings"
)

const byteOrderMark = "\xef\xbb\xbf"

// JSON adds the value that b spells. After an error t is as it was.
func (t *Tree) JSON(b []byte) error {
	sc, at := scanner{Tree: t, b: b}, len(t.nodes)
	s := view(b)
	i := sc.values(s, len(s)-len(strings.TrimPrefix(s, byteOrderMark)), 0)
	if i >= 0 {
		if i, _ = next(s, i); i == len(s) {
			t.nodes[at].name, t.last, t.name = t.name, at, ""
			return nil
		}
		i = ^i
	}
	t.nodes = t.nodes[:at]
	return sc.failure(^i)
}

// A scanner's methods take the text and where to begin. They return where they
// ended, or the complement (^) of where the text is wrong.
type scanner struct {
	*Tree
	b     []byte
	depth int
	cause error
}

func (sc *scanner) failure(at int) error {
	switch {
	case sc.cause != nil:
		return fmt.Errorf("%w (at byte %d)", sc.cause, at)
	case at >= len(sc.b):
		return errors.New("not JSON: the text ends too early")
	}
	return fmt.Errorf("not JSON: unexpected %q at byte %d", sc.b[at:min(at+12, len(sc.b))], at)
}

func (sc *scanner) fail(at int, cause error) int {
	sc.cause = cause
	return ^at
}

// next skips white space. At the end of s, the byte is 0.
func next(s string, i int) (int, byte) {
	for ; uint(i) < uint(len(s)); i++ {
		if c := s[i]; c > ' ' || c != ' ' && c != '\n' && c != '\t' && c != '\r' {
			return i, c
		}
	}
	return i, 0
}

// values reads the members of a list or object up to its closer, or with closer 0 a
// single value. It is one long loop to save a call for each value.
func (sc *scanner) values(s string, i int, closer byte) int {
	t := sc.Tree
	for ; ; i++ {
		var c byte
		at, name := len(t.nodes), ""
		if closer == '}' {
			if i, _ = next(s, i); at < len(t.guesses) && i+16 <= len(s) && t.guesses[at].matches(sc.b[i:i+16:i+16]) {
				end := i + t.guesses[at].size
				name, i = s[i+1:end-2], end
			} else if name, i = sc.memberName(s, i); i < 0 {
				return i
			}
		}
		if at >= MaxValues {
			return sc.fail(i, ErrTooLarge)
		}
		t.nodes = append(t.nodes, node{})
		n := &t.nodes[at]
		n.name = name
		switch i, c = next(s, i); {
		case c == '"':
			n.kind = String
			n.text, i = sc.quoted(s, i+1)
		case c-'0' <= 9 || c == '-':
			i = scanNumber(n, s, i)
		default:
			i = sc.otherValue(n, s, i, c)
		}
		if i < 0 || closer == 0 {
			return i
		}
		if i, c = next(s, i); c == closer {
			return i
		} else if c != ',' {
			return ^i
		}
	}
}

func (sc *scanner) otherValue(n *node, s string, i int, first byte) int {
	switch first {
	case '{':
		return sc.container(s, i, Object, '}')
	case '[':
		return sc.container(s, i, List, ']')
	}
	return scanLiteral(n, s, i, first)
}

func scanLiteral(n *node, s string, i int, first byte) int {
	switch first {
	case 't':
		n.kind, n.n = Bool, 1
		return literal(s, i, "true")
	case 'f':
		n.kind = Bool
		return literal(s, i, "false")
	}
	n.kind = Null
	return literal(s, i, "null")
}

func literal(s string, i int, word string) int {
	if strings.HasPrefix(s[i:], word) {
		return i + len(word)
	}
	return ^i
}

func (sc *scanner) container(s string, start int, kind Kind, closer byte) int {
	if sc.depth++; sc.depth > MaxDepth {
		return sc.fail(start, ErrTooDeep)
	}
	at := len(sc.nodes) - 1
	i, c := next(s, start+1)
	if c != closer {
		if i = sc.values(s, i, closer); i < 0 {
			return i
		}
	}
	sc.depth--
	n := &sc.nodes[at]
	n.kind, n.n, n.text = kind, int64(len(sc.nodes)-at), s[start:i+1]
	return i + 1
}
