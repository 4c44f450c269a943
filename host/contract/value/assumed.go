package value

// Assumption says why a value is the reader's default, and not the record's.
type Assumption uint8

const (
	// Written is no assumption.
	Written Assumption = iota
	// Lacking: the writer's schema has no such field.
	Lacking
	// Displaced: in its place is one of the same kind that the reader lacks, as after a rename.
	Displaced
)

type assumed struct {
	from, to int
	why      Assumption
}

// Assume marks the value that was finished last, with all that is in it.
func (t *Tree) Assume(why Assumption) {
	t.assumed = append(t.assumed, assumed{t.last, len(t.nodes), why})
}

// Assumption is Written for a value of another tree.
func (t *Tree) Assumption(v Value) Assumption {
	for _, a := range t.assumed {
		for i := a.from; i < a.to && len(v) > 0; i++ {
			if &t.nodes[i] == &v[0] {
				return a.why
			}
		}
	}
	return Written
}
