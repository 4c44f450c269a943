package contract

import (
	"strconv"
	"strings"

	"github.com/twg-io/twg/host/contract/value"
)

// leftovers writes the parts of a record that no column keeps, as JSON.
type leftovers struct {
	json  []byte
	names []string
	// kept is left out where columns point into its field: the table has the rest, if any.
	kept *placeholder
}

// of returns nothing if the columns keep all. Of a list that they keep in part,
// the rest becomes an object whose names are the indexes.
func (l *leftovers) of(root *slot) []byte {
	if l.json = l.json[:0]; !l.add(root, root.value) {
		return nil
	}
	return l.json
}

// add reports whether anything is left of v.
func (l *leftovers) add(s *slot, v value.Value) bool {
	switch {
	case s != nil && (s.whole || v.Kind() <= value.Null):
		return false
	case s != nil && v.Kind() >= value.List:
		return l.addMembers(s, v)
	case s != nil && s.used: // a struct that is spelled in text
		var t value.Tree
		return t.JSON([]byte(v.Text())) == nil && l.addMembers(s, t.Root())
	}
	l.json = v.AppendJSON(l.json)
	return true
}

func (l *leftovers) addMembers(s *slot, v value.Value) bool {
	start, i := len(l.json), 0
	for m := range v.Members() {
		switch {
		case v.Kind() == value.Object:
			l.addMember(s, s.byName[m.Name()], m.Name(), m)
		case s.each != nil:
			l.addMember(s, s.each, strconv.Itoa(i), m)
		default:
			l.addMember(s, s.byName[strconv.Itoa(i)], strconv.Itoa(i), m)
		}
		i++
	}
	if len(l.json) == start {
		return false
	}
	l.json[start] = '{'
	l.json = append(l.json, '}')
	return true
}

func (l *leftovers) addMember(parent, s *slot, name string, v value.Value) {
	switch {
	case s == nil:
		l.noteNew(parent, name)
	case s.whole, l.kept != nil && parent.pointer == "" && l.kept.is(v):
		return
	case !s.used && v.Kind() > value.Null && v.Kind() < value.List: // columns point into what has no parts
		l.noteNew(parent, name)
	}
	start := len(l.json)
	l.json = append(value.AppendQuoted(append(l.json, ','), name), ':')
	if !l.add(s, v) {
		l.json = l.json[:start]
	}
}

func (l *leftovers) noteNew(parent *slot, name string) {
	const longest = 200
	if name = name[:min(len(name), longest)]; len(l.names) < maxNewFields && !parent.reported[name] {
		parent.reported[strings.Clone(name)] = true
		l.names = append(l.names, printable(parent.pointer+value.Pointer(name)))
	}
}
