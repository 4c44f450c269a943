package contract

import (
	"strconv"

	"github.com/twg-io/twg/host/contract/value"
	"github.com/twg-io/twg/sdk"
)

// slot is a place in a record that columns point at or through. Slots form a tree,
// which one pass over the record fills.
type slot struct {
	name  string
	value value.Value
	// after is the sibling that came next in the last record, and first the child
	// that came first. Most records repeat that order, which saves the map.
	after, first *slot
	children     []*slot
	byName       map[string]*slot
	// each stands for all elements of a list of structs.
	each *slot
	// used says that a column takes the value, and whole that it keeps all of it.
	used, whole bool
	pointer     string
	// reported are the names without a slot that were noted as new.
	reported map[string]bool
}

func newSlot(name, pointer string) *slot {
	return &slot{name: name, pointer: pointer, byName: map[string]*slot{}, reported: map[string]bool{}}
}

// at returns the slot at the end of a path, making it if need be.
func (s *slot) at(path ...string) *slot {
	for _, name := range path {
		if s.byName[name] == nil {
			s.byName[name] = newSlot(name, s.pointer+"/"+escapeStep.Replace(name))
			s.children = append(s.children, s.byName[name])
		}
		s = s.byName[name]
	}
	return s
}

// use notes what a column of type t keeps of the slot's value.
func (s *slot) use(t sdk.Type) {
	s.used, s.whole = true, s.whole || !contains(t, sdk.TypeStruct)
	for _, f := range t.Fields {
		s.at(f.Name).use(f.Type)
	}
	if t.Elem != nil && !s.whole {
		if s.each == nil {
			s.each = newSlot("*", s.pointer+"/*")
		}
		s.each.use(*t.Elem)
	}
}

// fill gives s and all below it their values. It reports whether some part of v
// may have no column.
func (s *slot) fill(v value.Value) (more bool) {
	s.value = v
	nested := false
	for _, c := range s.children {
		c.value, nested = nil, nested || !c.leaf()
	}
	switch v.Kind() {
	case value.Object:
		more = s.fillFields(v)
	case value.List:
		more = s.fillElements(v)
	default:
		more = v.Kind() > value.Null
	}
	return (nested && s.fillBelow() || more) && !s.whole
}

func (s *slot) leaf() bool { return s.whole && s.children == nil }

func (s *slot) fillBelow() (more bool) {
	for _, c := range s.children {
		more = !c.leaf() && c.fill(c.value) || more
	}
	return more
}

func (s *slot) fillFields(v value.Value) (more bool) {
	guess := &s.first
	for m := range v.Members() {
		c := *guess
		if c == nil || c.name != m.Name() {
			if c = s.byName[m.Name()]; c == nil {
				more = true
				continue
			}
			*guess = c
		}
		c.value, guess = m, &c.after
	}
	return more
}

func (s *slot) fillElements(v value.Value) (more bool) {
	if s.children == nil {
		return true
	}
	i := 0
	for m := range v.Members() {
		if c := s.byName[strconv.Itoa(i)]; c != nil {
			c.value = m
		} else {
			more = true
		}
		i++
	}
	return more
}

// fits reports whether columns can point into a record's value of that kind.
func (s *slot) fits(kind value.Kind) bool {
	if kind == value.Object || s.used || s.children == nil {
		return true
	}
	_, err := strconv.Atoi(s.children[0].name)
	return kind == value.List && err == nil
}
