// Package preview shows what contracts make of a sample.
package preview

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/twg-io/twg/host/contract"
	"github.com/twg-io/twg/host/contract/sample"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/frame"
	"github.com/twg-io/twg/sdk/table"
)

// Report accounts for every record of a sample: Clean, Refused and Filtered add up to Records.
type Report struct {
	Records  int        `json:"records"`
	Clean    int        `json:"clean"`
	Refused  int        `json:"refused"`
	Filtered int        `json:"filtered"`
	Tables   []Table    `json:"tables"`
	Refusals []*Refusal `json:"refusals"`
	Notes    []string   `json:"notes"`
}

// Table has the first of a contract's rows.
type Table struct {
	Contract string       `json:"contract"`
	Columns  []sdk.Column `json:"columns"`
	Count    int          `json:"count"`
	Rows     []Row        `json:"rows"`
}

// Row is a row, or the deletion of a key. Values lacks the columns that an upsert leaves as they are.
type Row struct {
	Record string                     `json:"record"`
	Delete bool                       `json:"delete,omitempty"`
	Values map[string]json.RawMessage `json:"values"`
}

// Refusal is the records that were refused for one reason.
type Refusal struct {
	Contract string            `json:"contract"`
	Reason   sdk.RefusalReason `json:"reason"`
	Rule     string            `json:"rule,omitempty"`
	Count    int               `json:"count"`
	Examples []Example         `json:"examples"`
}

// Example is a refused record, with the beginning of its value in printable form.
type Example struct {
	Record string `json:"record"`
	Detail string `json:"detail"`
	Value  string `json:"value"`
}

const (
	maxExamples  = 3
	exampleWidth = 200
)

// Options say how to convert, and how many rows of each table to keep.
type Options struct {
	Mode contract.Mode
	Rows int
	// Fetch gets the schemas whose lack has stopped a conversion.
	Fetch func(context.Context, error) error
}

// Make converts a sample with the function that a running pipeline uses.
func Make(ctx context.Context, set *contract.Set, s *sample.Sample, o Options) (*Report, error) {
	f, err := s.Frame()
	if err != nil {
		return nil, err
	}
	typed, counts, err := convert(ctx, set.NewConverter(o.Mode), f, o)
	if err != nil {
		return nil, err
	}
	r := &Report{
		Records: len(s.Records), Clean: counts.Of(contract.Clean), Refused: counts.Of(contract.Refused), Filtered: counts.Of(contract.Filtered),
		Tables: []Table{}, Refusals: groupRefusals(typed.Refused, s), Notes: append(observations(set), s.Notes...),
	}
	tables, err := table.Open(set.Tables(), &sdk.Batch{Frame: f, Typed: typed})
	for _, rows := range tables {
		r.Tables = append(r.Tables, firstRows(rows, s, o.Rows))
	}
	return r, err
}

func convert(ctx context.Context, c *contract.Converter, f frame.View, o Options) (*sdk.Typed, contract.Counts, error) {
	for {
		typed, counts, err := c.Convert(f, nil)
		if err == nil {
			return typed, counts, nil
		}
		if err := o.Fetch(ctx, err); err != nil {
			return nil, nil, err
		}
	}
}

func firstRows(rows *table.Rows, s *sample.Sample, n int) Table {
	t := Table{Contract: rows.Contract.Name, Columns: rows.Contract.Columns, Count: rows.Len(), Rows: []Row{}}
	for i := range min(n, rows.Len()) {
		row := Row{Record: s.Records[rows.FrameRow(i)].Where, Delete: rows.Deletes(i), Values: map[string]json.RawMessage{}}
		for j, c := range t.Columns {
			if !rows.Unchanged(i, j) {
				row.Values[c.Name] = table.AppendJSON(nil, c.Type, rows.Columns[j], i)
			}
		}
		t.Rows = append(t.Rows, row)
	}
	return t
}

// groupRefusals puts the commonest reason first.
func groupRefusals(refused []sdk.Refusal, s *sample.Sample) []*Refusal {
	groups := []*Refusal{}
	for _, r := range refused {
		i := slices.IndexFunc(groups, func(g *Refusal) bool { return g.Contract == r.Contract && g.Reason == r.Reason && g.Rule == r.Rule })
		if i < 0 {
			i, groups = len(groups), append(groups, &Refusal{Contract: r.Contract, Reason: r.Reason, Rule: r.Rule})
		}
		groups[i].add(s.Records[r.Row], r.Detail)
	}
	slices.SortStableFunc(groups, func(a, b *Refusal) int { return b.Count - a.Count })
	return groups
}

func (g *Refusal) add(r sample.Record, detail string) {
	if g.Count++; len(g.Examples) < maxExamples {
		g.Examples = append(g.Examples, Example{r.Where, detail, Clip(string(r.Value), exampleWidth)})
	}
}

func observations(set *contract.Set) []string {
	notes := []string{}
	for _, o := range set.Observations() {
		if len(o.AlwaysNull) > 0 {
			notes = append(notes, fmt.Sprintf("Always null in %q (is a name or from mistyped?): %s", o.Contract, strings.Join(o.AlwaysNull, ", ")))
		}
		if len(o.NewFields) > 0 {
			notes = append(notes, fmt.Sprintf("Fields without a column in %q: %s", o.Contract, strings.Join(o.NewFields, ", ")))
		}
	}
	return notes
}
