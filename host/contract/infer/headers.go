package infer

import (
	"fmt"
	"slices"
	"strings"

	"github.com/twg-io/twg/host/contract/spec"
	"github.com/twg-io/twg/host/contract/value"
	"github.com/twg-io/twg/sdk/frame"
)

// headerFields are the attributes of CloudEvents. Other headers are mostly about transport, so they are only named.
func (r *Result) headerFields(rows []row) (fields []*field) {
	var others []string
	for _, name := range r.headerNames(rows) {
		if strings.HasPrefix(name, "ce_") && name == Name(name, "") {
			fields = append(fields, fieldOf(rows, "header:"+name, name, func(t *value.Tree, r row) { addHeader(t, r.record.Headers, name) }))
		} else {
			others = append(others, name)
		}
	}
	if others != nil {
		r.guess("", fmt.Sprintf(`The table keeps these headers only in a column with from = "header:NAME": %+.40q.`, others))
	}
	if r.hasEvents = fields != nil; r.hasEvents && r.hasTombstones {
		r.guess("", `Events without data count as tombstones. To keep them, set tombstones = "row" and make the value's columns nullable.`)
	}
	return fields
}

func (r *Result) headerNames(rows []row) (names []string) {
	for _, row := range rows {
		for _, h := range row.record.Headers {
			if len(names) < maxMembers && !slices.Contains(names, h.Name) && (h.Name != value.CSVHeader || r.Contract.Format != spec.CSV) {
				names = append(names, h.Name)
			}
		}
	}
	return names
}

func addHeader(t *value.Tree, headers []frame.Header, name string) {
	for _, h := range slices.Backward(headers) {
		if h.Name == name {
			if h.Value != nil {
				t.Plain(h.Value)
			}
			return
		}
	}
}
