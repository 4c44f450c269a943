package contract

import (
	"fmt"
	"strings"
	"testing"

	"github.com/twg-io/twg/host/contract/spec"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/frame"
	"github.com/twg-io/twg/sdk/table"
	"github.com/twg-io/twg/sdk/table/tabletest"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// columns reads "name type; attribute value; ...". A type that ends in ? is nullable.
func columns(lines ...string) (out []spec.Column) {
	for _, line := range lines {
		parts := strings.Split(line, "; ")
		var c spec.Column
		name, typ, _ := strings.Cut(parts[0], " ")
		typ, c.Nullable = strings.CutSuffix(typ, "?")
		c.Name, c.Type = name, must(spec.ParseType(typ))
		var accepted, truncate string
		attributes := map[string]*string{"from": &c.From, "expr": &c.Expr, "unit": (*string)(&c.Unit), "zone": &c.Zone,
			"default": &c.Default, "min": &c.Min, "max": &c.Max, "pattern": &c.Pattern, "accepted": &accepted, "truncate": &truncate}
		for _, part := range parts[1:] {
			attribute, text, _ := strings.Cut(part, " ")
			*attributes[attribute] = text
		}
		c.Accepted, c.Truncate = strings.Fields(accepted), truncate == "true"
		out = append(out, c)
	}
	return out
}

func plain(lines ...string) spec.Contract {
	return spec.Contract{Name: "c", Columns: columns(lines...), DropOther: true}
}

// keyed has the first column as its primary key.
func keyed(lines ...string) spec.Contract {
	s := plain(lines...)
	s.PrimaryKey = []string{s.Columns[0].Name}
	return s
}

func compiled(s spec.Contract, o Options) *Contract {
	c, problems := Compile(s, o)
	return must(c, problems.Err())
}

func setOf(specs ...spec.Contract) *Set {
	var contracts []*Contract
	var routes spec.Routes
	for _, s := range specs {
		contracts, routes.Default = append(contracts, compiled(s, Options{})), append(routes.Default, s.Name)
	}
	return must(NewSet(contracts, routes))
}

// frameOf reads records as "[header=text @ ][key => ]value"; "tombstone" is the null value.
func frameOf(records ...string) frame.View {
	var b frame.Builder
	for _, text := range records {
		r := frame.Record{Position: 40, TimestampMS: 1500, TimestampKind: frame.TimestampCreate}
		if header, rest, ok := strings.Cut(text, " @ "); ok {
			name, v, _ := strings.Cut(header, "=")
			r.Headers, text = []frame.Header{{Name: name, Value: []byte(v)}}, rest
		}
		if key, rest, ok := strings.Cut(text, " => "); ok {
			r.Key, text = []byte(key), rest
		}
		if text != "tombstone" {
			r.Value = []byte(text)
		}
		b.Append(b.Stream(sdk.Stream{Topic: "events", Partition: 3}), &r)
	}
	return must(frame.Open(must(b.Encode(nil))))
}

// outcomes spells all that a sink would see of each record.
func outcomes(cv *Converter, records ...string) ([]string, Counts) {
	f := frameOf(records...)
	typed, counts, err := cv.Convert(f, nil)
	out := must(make([]string, len(records)), err)
	add := func(i int, text string) { out[i] = strings.TrimPrefix(out[i]+" + "+text, " + ") }
	for i, fate := range cv.Fates() {
		if fate.Outcome == Filtered {
			add(i, "filtered")
		}
	}
	for _, rows := range must(table.Open(cv.set.Tables(), &sdk.Batch{Frame: f, Typed: typed})) {
		for i, line := range tabletest.Lines(rows) {
			add(rows.FrameRow(i), strings.TrimPrefix(rows.Contract.Name+": "+line, "c: "))
		}
	}
	for _, r := range typed.Refused {
		add(r.Row, fmt.Sprintf("!%s(%s) %s", r.Reason, r.Rule, r.Detail))
	}
	return out, counts
}

// expect converts lines of "record -> outcome" as one batch. An outcome that begins
// with ! is a part of a refusal.
func expect(t *testing.T, set *Set, mode Mode, script string) {
	t.Helper()
	var records, wants []string
	for line := range strings.Lines(strings.TrimSpace(script)) {
		record, want, _ := strings.Cut(strings.TrimSpace(line), " -> ")
		records, wants = append(records, record), append(wants, want)
	}
	got, _ := outcomes(set.NewConverter(mode), records...)
	for i, want := range wants {
		part, refusal := strings.CutPrefix(want, "!")
		if got[i] != want && (!refusal || !strings.HasPrefix(got[i], "!") || !strings.Contains(got[i], part)) {
			t.Errorf("%.200s\n got %.300s\nwant %.300s", records[i], got[i], want)
		}
	}
}
