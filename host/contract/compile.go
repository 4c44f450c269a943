package contract

import (
	"fmt"
	"slices"
	"strings"

	"github.com/twg-io/twg/host/contract/expr"
	"github.com/twg-io/twg/host/contract/spec"
	"github.com/twg-io/twg/sdk"
)

type compiler struct {
	*Contract
	problems    Problems
	exactFloats bool
	// block and name say what is being compiled.
	block, name string
}

// require notes a problem unless ok, and returns ok.
func (c *compiler) require(ok bool, attribute, summary, detail string, args ...any) bool {
	if !ok {
		detail = fmt.Sprintf(detail, args...)
		c.problems = append(c.problems, Problem{
			Contract: c.spec.Name, Block: c.block, Name: c.name, Attribute: attribute,
			Summary: summary, Detail: strings.ToUpper(detail[:1]) + detail[1:], Offset: -1,
		})
	}
	return ok
}

var boolType = sdk.Type{Kind: sdk.TypeBool}

func (c *compiler) compile() {
	c.checkFormat()
	c.when = c.expression("when", c.spec.When, recordVariables, boolType)
	c.checkRecordKeys()
	c.compileNestings()
	c.compileDeleteWhen()
	if len(c.spec.Columns) == 0 {
		inSchema := c.spec.Schema != spec.Schema{} || c.spec.Format == spec.Avro || c.spec.Format == spec.Protobuf
		c.require(inSchema, "", "No columns", "Add column blocks; `twg contract infer` writes them from sample records.")
		return
	}
	c.compileColumns()
	c.compileKey()
	c.checkEventTime()
	c.filter = c.expression("filter", c.spec.Filter, c.table.Columns, boolType)
	c.compileRules()
	if !c.spec.DropOther {
		c.table.Columns = append(c.table.Columns, sdk.Column{
			Name: OtherColumn, Type: sdk.Type{Kind: sdk.TypeJSON}, Nullable: true, Doc: "Fields that have no column.",
		})
	}
}

func (c *compiler) checkFormat() {
	s := &c.spec
	c.require(slices.Contains(spec.Formats, s.Format),
		"format", "Unknown format", "Use one of %v.", spec.Formats)
	c.require(s.Envelope == "" || (c.debezium() || s.Envelope == spec.Connect) && s.Format != spec.CSV && !s.Format.Primitive(),
		"envelope", "Unknown envelope", `Use "debezium" or "connect", with json, avro or protobuf.`)
	c.require(s.Delimiter == "" || s.Format == spec.CSV && len(s.Delimiter) == 1 && !strings.ContainsAny(s.Delimiter, "\"\r\n"),
		"delimiter", "Invalid delimiter", `A delimiter is one ASCII character, and needs format = "csv".`)
	c.require(s.Decimals == "" || s.Decimals == "base64" || s.Decimals == "text",
		"decimals", "Unknown encoding", `Use "base64" for decimal.handling.mode=precise and "text" for string.`)
	c.requireEnvelope("decimals", s.Decimals != "")
	c.requireEnvelope("placeholder", s.Placeholder != "")
	c.requireDebezium("skip_truncate", s.SkipTruncate)
}

func (c *compiler) requireEnvelope(attribute string, used bool) {
	c.require(!used || c.enveloped(), attribute, "No envelope", `This needs envelope = "debezium", or "connect" for flattened events.`)
}

func (c *compiler) requireDebezium(attribute string, used bool) {
	c.require(!used || c.debezium(), attribute, "No envelope", `This needs envelope = "debezium".`)
}

func (c *compiler) expression(attribute, text string, variables []sdk.Column, want sdk.Type) *expr.Program {
	if text == "" {
		return nil
	}
	p, err := expr.Compile(text, variables, want)
	if err != nil {
		c.require(false, attribute, "Invalid expression", "%s.%s", err.Message, namesHint(err, variables))
		c.problems[len(c.problems)-1].Offset = err.Offset
	}
	return p
}

func namesHint(err *expr.Error, variables []sdk.Column) string {
	if !strings.Contains(err.Message, "undeclared reference") || len(variables) == 0 {
		return ""
	}
	names := make([]string, len(variables))
	for i, v := range variables {
		names[i] = v.Name
	}
	return " Known here: " + strings.Join(names, ", ") + "."
}

func (c *compiler) compileRules() {
	seen := map[string]bool{}
	for _, r := range c.spec.Rules {
		c.block, c.name = "rule", r.Name
		c.require(!seen[r.Name], "", "Duplicate rule", "Give each rule a name of its own.")
		c.require(r.Expr != "", "expr", "Empty rule", "Write the condition that every row must meet.")
		c.rules, seen[r.Name] = append(c.rules, c.expression("expr", r.Expr, c.table.Columns, boolType)), true
	}
}

func (c *Contract) indexOf(name string) int {
	return slices.IndexFunc(c.fields, func(f *field) bool { return f.Name == name })
}

func (c *compiler) checkEventTime() {
	const attribute, summary = "event_time", "Invalid event time"
	name := c.spec.EventTime
	if i := c.indexOf(name); name != "" && c.require(i >= 0, attribute, summary, "There is no column %q.", name) {
		ordered := []sdk.TypeKind{sdk.TypeTimestamp, sdk.TypeDate, sdk.TypeInt32, sdk.TypeInt64}
		c.require(slices.Contains(ordered, c.fields[i].Type.Kind), attribute, summary, "Column %q must be a timestamp, a date or an integer.", name)
	}
}
