package avro

import "slices"

// Covers reports whether s reads all that other writes as the same values.
func (s *Schema) Covers(other *Schema) bool { return comparison{}.covers(s, other) }

// comparison has the pairs that have been looked at, which ends a recursion.
type comparison map[[2]*Schema]bool

func (c comparison) covers(s, other *Schema) bool {
	if s == nil || other == nil {
		return s == other
	}
	if c[[2]*Schema{s, other}] {
		return true
	}
	c[[2]*Schema{s, other}] = true
	return s.meansSameAs(other) && c.covers(s.items, other.items) && slices.EqualFunc(s.branches, other.branches, c.covers) &&
		slices.EqualFunc(s.fields, other.fields, func(f, g field) bool { return f.name == g.name && c.covers(f.schema, g.schema) })
}

// meansSameAs leaves out the types within. An enum may have more symbols at its end.
func (s *Schema) meansSameAs(other *Schema) bool {
	return s.kind == other.kind && s.name == other.name && s.size == other.size && s.scale == other.scale &&
		s.connect == other.connect && s.logical.String() == other.logical.String() &&
		len(s.symbols) >= len(other.symbols) && slices.Equal(s.symbols[:len(other.symbols)], other.symbols)
}
