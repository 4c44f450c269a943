package registry

import (
	"fmt"
	"slices"

	"github.com/twg-io/twg/host/contract/spec"
)

// Choice says which version counts if a schema's references lead to several under one name.
type Choice string

const (
	// First is the choice of Confluent's registry and its Java clients.
	First Choice = "first"
	// Last is that of its Python client.
	Last Choice = "last"
	// Newest has the highest number.
	Newest Choice = "newest"
)

// Resolve lists one version of all that s refers to, each after those that it depends on.
func (s *Schema) Resolve(c Choice) (ordered []*Reference) {
	left := s.choose(c)
	var add func([]*Reference)
	add = func(refs []*Reference) {
		for _, ref := range refs {
			if chosen := left[s.key(ref)]; chosen != nil {
				delete(left, s.key(ref))
				add(chosen.References)
				ordered = append(ordered, chosen)
			}
		}
	}
	add(s.References)
	return ordered
}

// Conflicts names the references for which First and Last differ.
func (s *Schema) Conflicts() (all []string) {
	last := s.choose(Last)
	for _, ref := range s.Resolve(First) {
		if other := last[s.key(ref)]; other.Version != ref.Version {
			all = append(all, fmt.Sprintf("versions %d and %d of %q", ref.Version, other.Version, ref.Subject))
		}
	}
	return all
}

func (s *Schema) choose(c Choice) map[[2]string]*Reference {
	chosen, seen := map[[2]string]*Reference{}, map[*Reference]bool{}
	var visit func([]*Reference)
	visit = func(refs []*Reference) {
		for _, ref := range c.inOrder(refs) {
			old := chosen[s.key(ref)]
			if old == nil || c == Newest && ref.Subject == old.Subject && ref.Version > old.Version {
				chosen[s.key(ref)] = ref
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

func (c Choice) inOrder(refs []*Reference) []*Reference {
	if c == Last {
		refs = slices.Clone(refs)
		slices.Reverse(refs)
	}
	return refs
}

// key is equal for the versions of one reference. Avro goes by the names inside a
// schema, so unrelated references may have one name.
func (s *Schema) key(ref *Reference) [2]string {
	if s.Format == spec.Avro {
		return [2]string{ref.Name, ref.Subject}
	}
	return [2]string{ref.Name}
}
