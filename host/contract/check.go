package contract

import (
	"regexp"

	"github.com/twg-io/twg/host/contract/column"
	"github.com/twg-io/twg/sdk"
)

// check is a condition on the values of one column. It runs as each row is made:
// a row that fails is then the last one, and taking it back moves no other.
type check struct {
	holds func(b *column.Buffer, i int) bool
	fault string
}

// check returns what is wrong with value i, if anything. Null passes.
func (f *field) check(b *column.Buffer, i int) (fault string) {
	for _, c := range f.checks {
		if !b.IsNull(i) && !c.holds(b, i) {
			return c.fault
		}
	}
	return ""
}

func (c *compiler) compileChecks(f *field) {
	c.compileBound(f, "min", f.Min, -1, "is below the minimum ")
	c.compileBound(f, "max", f.Max, +1, "is above the maximum ")
	if f.Pattern != "" && c.applies(f, "pattern", f.Type.Kind == sdk.TypeString) {
		c.compilePattern(f)
	}
	if len(f.Accepted) > 0 && c.applies(f, "accepted", scalar(f.Type)) {
		c.compileAccepted(f)
	}
}

func (c *compiler) applies(f *field, attribute string, ok bool) bool {
	return c.require(ok, attribute, "Check does not fit the type", "A column of type %s has no %s; use a rule.", f.Type.Kind, attribute)
}

func (c *compiler) compileBound(f *field, attribute, text string, beyond int, fault string) {
	if text == "" || !c.applies(f, attribute, column.Ordered(f.Type.Kind)) {
		return
	}
	bound := c.literal(f, attribute, text)
	if bound == nil {
		return
	}
	f.checks = append(f.checks, check{fault: fault + text, holds: bound.Bound(beyond)})
	c.require(f.check(bound, 0) == "", attribute, "Empty range", "No value lies between min and max.")
}

func (c *compiler) compilePattern(f *field) {
	re, err := regexp.Compile(f.Pattern)
	if c.require(err == nil, "pattern", "Invalid pattern", "%v.", err) {
		holds := func(b *column.Buffer, i int) bool { return re.Match(b.Raw(i)) }
		f.checks = append(f.checks, check{holds, "does not match " + f.Pattern})
	}
}

func (c *compiler) compileAccepted(f *field) {
	accepted := map[string]bool{}
	for _, text := range f.Accepted {
		if b := c.literal(f, "accepted", text); b != nil {
			accepted[string(b.Raw(0))] = true
		}
	}
	holds := func(b *column.Buffer, i int) bool { return accepted[string(b.Raw(i))] }
	f.checks = append(f.checks, check{holds, "is not an accepted value"})
}
