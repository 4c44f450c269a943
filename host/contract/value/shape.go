package value

import "strings"

// shape is a record of JSON with its scalars cut out. Most records of a topic differ
// from their neighbours only in those, so the text between them need only be compared.
type shape struct {
	nodes []node // a scalar has only its name
	steps []step
	tail  string
}

// step is a stretch of fixed text, and what happens to a node where that ends.
type step struct {
	fixed string
	node  int
	does  action
}

type action uint8

const (
	readsScalar action = iota
	opens
	closes
)

// follow adds the value that b spells to an empty tree, if it has that shape.
func (t *Tree) follow(sh *shape, b []byte) bool {
	t.nodes, t.last = append(t.nodes, sh.nodes...), 0
	sc := scanner{Tree: t, b: b}
	if end := sc.steps(sh.steps, view(b)); end < 0 || string(b[end:]) != sh.tail {
		t.nodes = t.nodes[:0]
	}
	return len(t.nodes) > 0
}

func (sc *scanner) steps(steps []step, s string) (i int) {
	for k := 0; k < len(steps) && i >= 0; k++ {
		st := &steps[k]
		if !strings.HasPrefix(s[i:], st.fixed) {
			return ^i
		}
		i += len(st.fixed)
		switch n := &sc.nodes[st.node]; st.does {
		case readsScalar:
			i = sc.scalar(n, s, i)
		case opens:
			n.text = s[i:]
		case closes:
			n.text = n.text[:len(n.text)-len(s[i:])]
		}
	}
	return i
}

func (sc *scanner) scalar(n *node, s string, i int) int {
	if i == len(s) {
		return ^i
	}
	switch c := s[i]; {
	case c == '"':
		n.kind = String
		n.text, i = sc.quoted(s, i+1)
		return i
	case c-'0' <= 9 || c == '-':
		return scanNumber(n, s, i)
	default:
		return scanLiteral(n, s, i, c)
	}
}
