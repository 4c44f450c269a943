package registry

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/sr"
)

// Choice says which version counts if a schema's references lead to several under one name.
type Choice string

const (
	// First is the choice of Confluent's registry and its Java clients.
	First Choice = "first"
	// Last is that of its Python client.
	Last Choice = "last"
	// Own is the version that the schema itself names, or else the newest.
	Own Choice = "own"
)

// Resolve lists one version of all that s refers to, each after those that it depends on.
// What only another version refers to is kept, since s may use it.
func (s *Schema) Resolve(c Choice) (ordered []*Reference) {
	chosen, seen := s.choose(c), map[*Reference]bool{nil: true}
	var add func(...*Reference)
	add = func(refs ...*Reference) {
		for _, ref := range refs {
			if seen[ref] {
				continue
			}
			seen[ref] = true
			add(chosen[ref.key])
			if add(ref.References...); ref == chosen[ref.key] {
				ordered = append(ordered, ref)
			}
		}
	}
	add(s.References...)
	return ordered
}

// Conflicts names the references for which First and Last differ.
func (s *Schema) Conflicts() (all []string) {
	last := s.choose(Last)
	for _, ref := range s.Resolve(First) {
		if other := last[ref.key]; other.Text != ref.Text {
			all = append(all, fmt.Sprintf("both %q v%d and %q v%d", ref.Subject, ref.Version, other.Subject, other.Version))
		}
	}
	return all
}

func (s *Schema) choose(c Choice) map[string]*Reference {
	chosen, seen := map[string]*Reference{}, map[*Reference]bool{}
	var visit func([]*Reference)
	visit = func(refs []*Reference) {
		for _, ref := range c.inOrder(refs) {
			old := chosen[ref.key]
			if old == nil || c == Own && s.prefers(ref, old) {
				chosen[ref.key] = ref
			}
			if !seen[ref] && (old == nil || c != First) {
				seen[ref] = true
				visit(ref.References)
			}
		}
	}
	visit(s.References)
	return chosen
}

func (s *Schema) prefers(ref, to *Reference) bool {
	return !slices.Contains(s.References, to) && (slices.Contains(s.References, ref) || ref.Subject == to.Subject && ref.Version > to.Version)
}

func (c Choice) inOrder(refs []*Reference) []*Reference {
	if c == Last {
		refs = slices.Clone(refs)
		slices.Reverse(refs)
	}
	return refs
}

// keyOf is equal for the versions of one reference. Avro goes by the name inside a schema.
func keyOf(ref sr.SchemaReference, s sr.Schema) string {
	var named struct{ Name, Namespace string }
	switch {
	case s.Type != sr.TypeAvro:
		return ref.Name
	case json.Unmarshal([]byte(s.Schema), &named) != nil || named.Name == "":
		return ref.Name + " in " + ref.Subject
	case strings.Contains(named.Name, "."):
		return named.Name
	}
	return named.Namespace + "." + named.Name
}
