package config

import (
	"fmt"
	"slices"
	"strings"
)

// homes says where the host's attributes and blocks belong.
var homes = []struct {
	where              string
	attributes, blocks []string
}{
	{"in a sink block", namesOf(sinkAttributes), []string{"config"}},
	{"in a source block", nil, []string{"config"}},
	{"in a pipeline block", namesOf(pipelineAttributes), []string{"source", "sink", "topic", "recovery", "flow"}},
	{"in a recovery block", namesOf(recoveryAttributes), nil},
	{"in a flow block", namesOf(flowAttributes), nil},
	{"in an admin block", namesOf(adminAttributes), nil},
	{"in a contract block", namesOf(contractAttributes), []string{"column", "rule"}},
	{"in a column block", namesOf(columnAttributes), nil},
	{"in a rule block", namesOf(ruleAttributes), nil},
	{"in a registry block", namesOf(registryAttributes), nil},
	{"at the top of the file", namesOf(fileAttributes), []string{"pipeline", "locals", "admin", "contract", "registry"}},
}

func namesOf[T any](table []attribute[T]) (names []string) {
	for _, a := range table {
		names = append(names, a.name)
	}
	return names
}

// homeOf says where an attribute or block of the host belongs; empty: there is
// none of that name.
func homeOf(name string, block bool) string {
	var places []string
	for _, h := range homes {
		if block && slices.Contains(h.blocks, name) || !block && slices.Contains(h.attributes, name) {
			places = append(places, h.where)
		}
	}
	return strings.Join(places, " or ")
}

func blocksIn(where string) []string {
	for _, h := range homes {
		if h.where == where {
			return h.blocks
		}
	}
	return nil
}

// isBlockIn reports whether a place has blocks of that name.
func isBlockIn(where, name string) bool { return strings.Contains(homeOf(name, true), where) }

// explain says what an unknown name was probably meant to be, and what to do.
func explain(name string, block bool, known []string) (meant, advice string) {
	if home := homeOf(name, block); home != "" {
		return name, fmt.Sprintf("It belongs %s: move it there.", home)
	}
	return closest(name, known), didYouMean(name, known)
}
