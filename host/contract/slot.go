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
	// place is that of the value which the children point into, and surplus says that
	// some member of that value has no slot.
	place   value.Place
	surplus bool
	// after is the sibling that came next in the last record, and first the child
	// that came first. Most records repeat that order, which saves the map.
	after, first *slot
	children     []*slot
	byName       map[string]*slot
	// nested are the children whose values have to be looked into.
	nested []*slot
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
			s.byName[name] = newSlot(name, s.pointer+value.Pointer(name))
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
	if place := v.Place(); place != s.place || place == (value.Place{}) {
		s.place, s.surplus = place, s.fillChildren(v)
	}
	return (len(s.nested) > 0 && s.fillBelow() || s.surplus) && !s.whole
}

func (s *slot) fillChildren(v value.Value) (more bool) {
	for _, c := range s.children {
		c.value = nil
	}
	switch v.Kind() {
	case value.Object:
		return s.fillFields(v)
	case value.List:
		return s.fillElements(v)
	}
	return v.Kind() > value.Null
}

// noteNested completes the tree, once all columns have their slots.
func (s *slot) noteNested() {
	for _, c := range s.children {
		if c.noteNested(); !c.whole || c.children != nil {
			s.nested = append(s.nested, c)
		}
	}
}

func (s *slot) fillBelow() (more bool) {
	for _, c := range s.nested {
		more = c.fill(c.value) || more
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
