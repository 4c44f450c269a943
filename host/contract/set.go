package contract

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/twg-io/twg/host/contract/spec"
	"github.com/twg-io/twg/sdk"
)

// Set is the contracts of a pipeline with their topics, for any number of goroutines.
type Set struct {
	contracts []*Contract
	observers []*observer
	routes    map[string][]int
	fallback  []int
	streams   sync.Pool
}

// NewSet checks that routes name only the contracts given.
func NewSet(contracts []*Contract, routes spec.Routes) (s *Set, err error) {
	if len(contracts) == 0 {
		return nil, errors.New("there is no contract")
	}
	s = &Set{contracts: contracts, routes: map[string][]int{}}
	for _, c := range contracts {
		s.observers = append(s.observers, newObserver(c))
	}
	for topic, names := range routes.Topics {
		if s.routes[topic], err = s.indexes(names); err != nil {
			return nil, fmt.Errorf("topic %q: %w", topic, err)
		}
	}
	s.fallback, err = s.indexes(routes.Default)
	return s, err
}

func (s *Set) indexes(names []string) ([]int, error) {
	var out []int
	for _, name := range names {
		i := slices.IndexFunc(s.contracts, func(c *Contract) bool { return c.spec.Name == name })
		if i < 0 {
			return nil, fmt.Errorf("there is no contract %q", name)
		}
		if !slices.Contains(out, i) {
			out = append(out, i)
		}
	}
	return out, nil
}

func (s *Set) route(topic string) []int {
	if route := s.routes[topic]; len(route) > 0 {
		return route
	}
	return s.fallback
}

// Tables describes the contracts to a sink.
func (s *Set) Tables() []sdk.Contract {
	tables := make([]sdk.Contract, len(s.contracts))
	for i, c := range s.contracts {
		tables[i] = c.table
	}
	for _, topic := range slices.Sorted(maps.Keys(s.routes)) {
		for _, i := range s.route(topic) {
			tables[i].Topics = append(tables[i].Topics, topic)
		}
	}
	return tables
}

// Recycle takes back the memory of a result that nobody reads any more.
func (s *Set) Recycle(t *sdk.Typed) {
	for i := range t.Tables {
		stream := t.Tables[i].Arrow[:0]
		t.Tables[i].Arrow = nil
		s.streams.Put(&stream)
	}
}

// newStream wastes little, because callers count a result's length against their budget.
func (s *Set) newStream(size int) []byte {
	if b, ok := s.streams.Get().(*[]byte); ok && size <= cap(*b) && cap(*b) <= 2*size {
		return *b
	}
	return make([]byte, 0, size+size/16)
}
