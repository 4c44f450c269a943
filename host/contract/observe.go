package contract

import (
	"maps"
	"slices"
	"sync"
)

// maxNewFields bounds the names that are remembered: keys can be data.
const maxNewFields = 64

// Observation is what the clean rows of a contract have shown since the start.
type Observation struct {
	Contract string
	// Rows counts a row each time that it was made.
	Rows int64
	// NewFields are the pointers of the first fields that had no column.
	NewFields []string
	// AlwaysNull are the columns that never had a value, which suggests a wrong from.
	AlwaysNull []string
}

// Observations are in the order of Tables.
func (s *Set) Observations() []Observation {
	out := make([]Observation, len(s.contracts))
	for i, o := range s.observers {
		out[i] = o.report(s.contracts[i])
	}
	return out
}

type observer struct {
	mu        sync.Mutex
	rows      int64
	newFields map[string]bool
	filled    []bool
}

func newObserver(c *Contract) *observer {
	return &observer{newFields: map[string]bool{}, filled: make([]bool, len(c.fields))}
}

func (o *observer) note(b *builder) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.rows += int64(b.rows - b.deleting)
	for i, c := range b.cells {
		o.filled[i] = o.filled[i] || c.buffer.Nulls() < b.rows
	}
	for _, name := range b.leftovers.names {
		if len(o.newFields) < maxNewFields {
			o.newFields[name] = true
		}
	}
}

func (o *observer) report(c *Contract) Observation {
	o.mu.Lock()
	defer o.mu.Unlock()
	out := Observation{Contract: c.spec.Name, Rows: o.rows, NewFields: slices.Sorted(maps.Keys(o.newFields))}
	for i, f := range c.fields {
		if o.rows > 0 && !o.filled[i] {
			out.AlwaysNull = append(out.AlwaysNull, f.Name)
		}
	}
	return out
}
