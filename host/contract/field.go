package contract

import (
	"cmp"
	"errors"
	"slices"
	"strings"
	"time"
	_ "time/tzdata" // containers often have no zones

	"github.com/twg-io/twg/host/contract/column"
	"github.com/twg-io/twg/host/contract/expr"
	"github.com/twg-io/twg/host/contract/spec"
	"github.com/twg-io/twg/host/contract/value"
	"github.com/twg-io/twg/sdk"
)

// field is a compiled column.
type field struct {
	spec.Column
	source
	reading column.Reading
	program *expr.Program
	// fallback holds the default.
	fallback *column.Buffer
	checks   []check
	inKey    bool
}

func (c *compiler) compileColumns() {
	for _, s := range c.spec.Columns {
		c.block, c.name = "column", s.Name
		f := &field{Column: s}
		unique := c.checkName(s.Name)
		if c.require(validType(s.Type, 0), "type", "Invalid type", `Give the column a type, such as "string".`) {
			c.compileField(f)
		} else {
			s.Type = sdk.Type{Kind: sdk.TypeJSON} // expressions may do anything with it
		}
		if f.checks != nil {
			c.checked = append(c.checked, len(c.fields))
		}
		if unique {
			c.fields, c.table.Columns = append(c.fields, f), append(c.table.Columns, s.Column)
		}
	}
	c.block, c.name = "", ""
}

func (c *compiler) checkName(name string) (unique bool) {
	c.require(name != "" && printable(name) == name, "", "Invalid column name", "A name is short, printable and not empty.")
	c.require(!strings.HasPrefix(strings.ToLower(name), "_twg_"), "", "Reserved column name", "Names that begin with _twg_ are twg's own.")
	c.require(name != OtherColumn || c.spec.DropOther, "", "Reserved column name",
		`Fields without a column are kept in "other". Choose another name with from = "/other", or set keep_other = false.`)
	return c.require(c.indexOf(name) < 0, "", "Duplicate column", "Give each column a name of its own.")
}

func (c *compiler) compileField(f *field) {
	var err error
	f.source, err = sourceOf(f.Column)
	c.require(err == nil, "from", "Invalid source", "%v.", err)
	c.require(f.takes(f.Type), "from", "Invalid source", "A column of type %s cannot hold the record's %s.", f.Type, f.From)
	c.requireDebezium("from", f.origin == fromEnvelope)
	c.checkOrigin(f)
	c.checkNested(f)
	c.compileReading(f)
	f.program = c.expression("expr", f.Expr, c.table.Columns, f.Type)
	c.compileChecks(f)
	if f.fallback = c.literal(f, "default", f.Default); f.fallback != nil {
		fault := f.check(f.fallback, 0)
		c.require(fault == "", "default", "Invalid default", "The default %s.", fault)
	}
}

func (c *compiler) compileReading(f *field) {
	var err error
	f.reading, err = readingOf(f.Column)
	f.reading.Exact = c.exactFloats
	c.require(err == nil, "zone", "Unknown time zone", `Use an IANA name such as "Europe/Paris", or "UTC".`)
	c.require(f.Zone == "" || contains(f.Type, sdk.TypeTimestamp), "zone", "Zone without a timestamp", "Only timestamps have a zone.")
	c.require(f.Unit == "" || spec.ValidUnit(f.Unit), "unit", "Unknown unit", "Use s, ms, us or ns.")
	c.require(f.Unit == "" || contains(f.Type, sdk.TypeTimestamp, sdk.TypeTime, sdk.TypeDate),
		"unit", "Unit without a time", "Only timestamps, dates and times have a unit.")
	c.require(!f.Truncate || contains(f.Type, sdk.TypeTimestamp, sdk.TypeTime), "truncate", "Nothing to truncate", "Only timestamps and times can lose digits.")
	if hasOnlyLocalTimestamps(f.Type) && f.origin >= fromTimestamp {
		f.reading.Zone = cmp.Or(f.reading.Zone, time.UTC)
	}
}

func readingOf(c spec.Column) (r column.Reading, err error) {
	if r.Unit, r.Truncate = c.Unit, c.Truncate; c.Zone == "Local" {
		return r, errors.New("rows must not depend on the host's zone")
	}
	if c.Zone != "" {
		r.Zone, err = time.LoadLocation(c.Zone)
	}
	return r, err
}

// literal returns a column with the one value that an attribute spells, or nil.
func (c *compiler) literal(f *field, attribute, text string) *column.Buffer {
	if text == "" || text == "null" {
		return nil
	}
	var t value.Tree
	b := column.New(f.Type, column.Reading{Unit: f.Unit, Truncate: f.Truncate, Zone: cmp.Or(f.reading.Zone, time.UTC)})
	err := t.JSON([]byte(text))
	if err == nil {
		err = b.Append(t.Root())
	}
	if !c.require(err == nil, attribute, "Value does not fit the column", "%v.", err) {
		return nil
	}
	return b
}

func validType(t sdk.Type, depth int) bool {
	switch t.Kind {
	case sdk.TypeList:
		return t.Elem != nil && validType(*t.Elem, depth+1)
	case sdk.TypeStruct:
		return len(t.Fields) > 0 && !slices.ContainsFunc(t.Fields, func(f sdk.Column) bool { return !validType(f.Type, depth+1) })
	}
	_, err := spec.ParseType(t.String())
	return err == nil && depth <= spec.MaxTypeDepth
}

func scalar(t sdk.Type) bool {
	return t.Kind != sdk.TypeList && t.Kind != sdk.TypeStruct && t.Kind != sdk.TypeJSON
}

func contains(t sdk.Type, kinds ...sdk.TypeKind) bool {
	return containsFunc(t, func(t sdk.Type) bool { return slices.Contains(kinds, t.Kind) })
}

func hasOnlyLocalTimestamps(t sdk.Type) bool {
	return contains(t, sdk.TypeTimestamp) && !containsFunc(t, func(t sdk.Type) bool { return t.Kind == sdk.TypeTimestamp && !t.Local })
}

func containsFunc(t sdk.Type, match func(sdk.Type) bool) bool {
	return match(t) || t.Elem != nil && containsFunc(*t.Elem, match) ||
		slices.ContainsFunc(t.Fields, func(f sdk.Column) bool { return containsFunc(f.Type, match) })
}
