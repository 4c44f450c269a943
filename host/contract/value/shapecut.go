package value

import (
	"bytes"
	"strings"
)

// shapeOf takes a valid record, and numbers its lists and objects from above serial.
func shapeOf(b []byte, serial *int32) *shape {
	var t Tree
	b = bytes.Clone(b) // the names point into it
	_ = t.JSON(b)
	for i, n := range t.nodes {
		if t.nodes[i] = (node{name: n.name}); n.kind >= List {
			*serial++
			t.nodes[i] = node{name: n.name, kind: n.kind, n: n.n, aux: *serial}
		}
	}
	sh := &shape{nodes: t.nodes}
	sh.cut(b)
	return sh
}

// cut finds the steps through valid JSON.
func (sh *shape) cut(b []byte) {
	var open []int
	s, from, node := view(b), 0, 0
	for i := 0; i < len(s); {
		end := tokenEnd(b, i)
		switch c := s[i]; {
		case c == '{' || c == '[':
			sh.add(s[from:i], node, opens)
			from, node, open = i, node+1, append(open, node)
		case c == '}' || c == ']':
			sh.add(s[from:end], open[len(open)-1], closes)
			from, open = end, open[:len(open)-1]
		case isScalar(s, i, end):
			sh.add(s[from:i], node, readsScalar)
			from, node = end, node+1
		}
		i = end
	}
	sh.tail = s[from:]
}

func (sh *shape) add(fixed string, node int, does action) {
	sh.steps = append(sh.steps, step{fixed, node, does})
}

const scalarStarts = `"-0123456789tfn`

// tokenEnd takes anything but a name or a scalar for a token of one byte.
func tokenEnd(b []byte, i int) int {
	switch {
	case b[i] == '"':
		end, _ := closingQuote(b, i+1)
		return end + 1
	case strings.IndexByte(scalarStarts, b[i]) < 0:
		return i + 1
	}
	if n := bytes.IndexAny(b[i:], ",]} \t\r\n"); n >= 0 {
		return i + n
	}
	return len(b)
}

func isScalar(s string, start, end int) bool {
	_, after := next(s, end)
	return strings.IndexByte(scalarStarts, s[start]) >= 0 && after != ':'
}
