package contract

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/twg-io/twg/host/contract/spec"
	"github.com/twg-io/twg/host/contract/value"
	"github.com/twg-io/twg/sdk"
)

// nesting is a place where records have JSON as text.
type nesting struct {
	source
	written string
	// old is in Debezium's before, whose broken text must not keep a new row out.
	old bool
}

func (c *compiler) compileNestings() {
	const attribute, summary = "nested_json", "Invalid place"
	for _, place := range c.spec.NestedJSON {
		s, err := sourceOf(spec.Column{From: place})
		if c.require(err == nil && place != "" && s.origin <= fromKey, attribute, summary, "Write a JSON pointer such as /payload, or value, or key:/id, and not %q.", place) {
			single := s.origin == fromValue && c.spec.Format.Primitive() || s.origin == fromKey && c.spec.Keys.Format != ""
			c.require(!single, attribute, summary, "Leave out the format of a single value instead; JSON is the default.")
			c.addNesting(s, place)
		}
	}
	if place := "key:/id"; c.spec.MongoDB() && !slices.Contains(c.spec.NestedJSON, place) {
		c.addNesting(source{fromKey, []string{"id"}}, place)
	}
	c.require(c.nestings == nil || len(c.spec.Columns) > 0, attribute, "No columns", "A schema does not describe nested JSON. Add column blocks.")
	slices.SortStableFunc(c.nestings, func(a, b nesting) int { return len(a.path) - len(b.path) })
}

func (c *compiler) addNesting(s source, written string) {
	c.nestings = append(c.nestings, nesting{c.inRecord(s, "after"), written, false})
	if c.debezium() && s.origin == fromValue {
		c.nestings = append(c.nestings, nesting{c.inRecord(s, "before"), written, true})
	}
}

// inRecord has s begin at the top of the record's key or value.
func (c *Contract) inRecord(s source, image string) source {
	switch {
	case s.origin == fromEnvelope:
		s.origin = fromValue
	case s.origin == fromValue && c.debezium():
		s.path = append([]string{image}, s.path...)
	}
	return s
}

// isNested reports that s is an application's JSON, to which an envelope's conventions do not apply.
func (c *Contract) isNested(s source) bool {
	s = c.inRecord(s, "after")
	return slices.ContainsFunc(c.nestings, func(n nesting) bool {
		return n.origin == s.origin && len(n.path) <= len(s.path) && slices.Equal(n.path, s.path[:len(n.path)])
	})
}

// expand reads the nested JSON of the key or value. Text that is none stays, and is reported.
func (r *reader) expand(d *decoded, of origin) (first error) {
	for _, n := range r.nestings {
		if n.origin != of || d.err != nil || r.placeholder != nil && r.placeholder.is(d.root.At(n.path)) {
			continue
		}
		err := r.expandAt(d.owner, n.path)
		if d.root = d.owner.Root(); err != nil && (!n.old || d.root.Field("after").Kind() <= value.Null) {
			first = cmp.Or(first, fmt.Errorf("the text at %s: %w", n.written, err))
		}
	}
	return first
}

func (r *reader) expandAt(t *value.Tree, path []string) error {
	if r.mongoDB {
		return t.ExpandLegacy(path)
	}
	return t.Expand(path)
}

func (c *compiler) checkNested(f *field) {
	s := c.inRecord(f.source, "after")
	whole := slices.ContainsFunc(c.nestings, func(n nesting) bool {
		return s.origin == fromValue && n.origin == fromValue && slices.Equal(n.path, s.path)
	})
	c.require(!whole || f.Type.Kind != sdk.TypeString && f.Type.Kind != sdk.TypeBytes, "type", "No longer text", `This field is in nested_json. Write type = "json".`)
}

// whyMissing explains a path that ends early, in text that looks like JSON.
func (s *slot) whyMissing(path []string) error {
	for _, step := range path {
		if s = s.byName[step]; s.value.Kind() == value.String && strings.HasPrefix(s.value.Text(), "{") {
			return fmt.Errorf("the value is missing, because %s is text: set nested_json = [%[1]q]", s.pointer)
		}
	}
	return errMissing
}
