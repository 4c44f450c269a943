// Package infer writes a first contract for a sample of records.
package infer

import (
	"fmt"
	"slices"

	"github.com/twg-io/twg/host/contract"
	"github.com/twg-io/twg/host/contract/sample"
	"github.com/twg-io/twg/host/contract/spec"
	"github.com/twg-io/twg/host/contract/value"
)

// Result is a contract with what its reader should check.
type Result struct {
	Contract spec.Contract
	// Refused counts those of the Records that the contract does not take, because
	// they are broken or no objects.
	Records, Refused int
	Guesses          []Guess

	// hasEvents says that the records are CloudEvents, which may lack a value without deleting anything.
	hasTombstones, hasEvents bool
}

// Guess is a choice that the sample did not force. Column is empty if it is about
// the whole contract.
type Guess struct {
	Column string `json:"column,omitempty"`
	Text   string `json:"text"`
}

// Remarks are the guesses by column.
func (r *Result) Remarks() map[string][]string {
	remarks := map[string][]string{}
	if r.Records > 0 {
		remarks[""] = []string{fmt.Sprintf("Inferred from a sample of %d. A column is required where every record had a value. Comments mark the guesses.", r.Records)}
	}
	for _, g := range r.Guesses {
		remarks[g.Column] = append(remarks[g.Column], g.Text)
	}
	return remarks
}

func (r *Result) guess(column string, texts ...string) {
	for _, text := range texts {
		if text != "" {
			r.Guesses = append(r.Guesses, Guess{column, text})
		}
	}
}

// FromSchema is the result for a contract that was derived from a schema.
func FromSchema(c spec.Contract, notes []string) *Result {
	r := &Result{Contract: c}
	r.guess("", "The columns are those of the schema. Leave them out to follow it as it changes.")
	r.guess("", notes...)
	return r
}

// Contract infers a contract that takes every record of the sample that can be decoded.
func Contract(name string, s *sample.Sample) (*Result, error) {
	r := &Result{Contract: spec.Contract{Name: name}}
	r.guess("", s.Notes...)
	rows, err := r.decode(s)
	if err != nil {
		return nil, err
	}
	rows, schema := r.unwrap(rows)
	r.expandRows(rows)
	rows = withoutStrays(rows)
	fields := r.fields(rows)
	key := r.keyFields(fields, rows)
	if r.Contract.Envelope == "" || r.Contract.Keys.Window != "" {
		fields = slices.Concat(fields, slices.DeleteFunc(slices.Clone(key), (*field).inValue), r.headerFields(rows))
	}
	nameAll(fields)
	for _, f := range fields {
		r.addColumn(f, schema)
	}
	r.findKey(fields, key, rows)
	r.guardTombstones(fields, rows)
	r.allowMissingKeys(fields)
	r.noteChanges(fields, rows)
	return r, r.try(&sample.Sample{Records: s.Records[:r.Records]})
}

func (r *Result) addColumn(f *field, schema value.Value) {
	if !f.inValue() {
		seen := present(f.values)
		r.addChoice(f, chooseOutside(f, seen), len(seen) < len(f.values))
		return
	}
	seen := trimmed(present(f.values))
	nullable := len(seen) < len(f.values)
	for _, step := range f.path {
		schema = declaration(schema, step)
		nullable = nullable || declaredOptional(schema)
	}
	if r.Contract.Envelope != "" {
		seen = slices.DeleteFunc(seen, isUnchanged)
	}
	choice := choose(f.name, seen, declaredTypes(schema)...)
	r.noteDecimals(choice.column(), seen)
	r.addChoice(f, choice, nullable)
}

func (r *Result) addChoice(f *field, choice choice, nullable bool) {
	c := choice.column()
	c.Name, c.From, c.Nullable = f.name, f.from(), nullable
	r.Contract.Columns = append(r.Contract.Columns, c)
	r.guess(c.Name, f.remark, choice.remark)
}

// try converts the sample as a pipeline would, and owns up to what is refused.
func (r *Result) try(s *sample.Sample) error {
	set, err := compile(r.Contract)
	if err != nil {
		return err
	}
	f, err := s.Frame()
	if err != nil {
		return err
	}
	typed, _, err := set.NewConverter(r.mode()).Convert(f, nil)
	if err == nil && len(typed.Refused) > 0 {
		first := typed.Refused[0]
		r.Refused = len(typed.Refused)
		r.guess("", fmt.Sprintf("%d of the records will be refused. The first is at %s: %s", r.Refused, s.Records[first.Row].Where, first.Detail))
	}
	return err
}

func (r *Result) mode() contract.Mode {
	if r.Contract.Envelope != "" {
		return contract.Upsert
	}
	return contract.Append
}

func compile(c spec.Contract) (*contract.Set, error) {
	compiled, problems := contract.Compile(c, contract.Options{})
	if err := problems.Err(); err != nil {
		return nil, err
	}
	return contract.NewSet([]*contract.Contract{compiled}, spec.Routes{Default: []string{c.Name}})
}
