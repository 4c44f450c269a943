package config

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/hashicorp/hcl/v2"
	"github.com/hashicorp/hcl/v2/hclsyntax"
	"github.com/zclconf/go-cty/cty"
	"github.com/zclconf/go-cty/cty/convert"
	ctyjson "github.com/zclconf/go-cty/cty/json"

	"github.com/twg-io/twg/sdk"
)

// Settings is a config block that has not been checked yet.
type Settings struct {
	doc   *document
	body  *hclsyntax.Body
	ctx   *hcl.EvalContext
	def   hcl.Range
	outer *hclsyntax.Block // the source or sink
	// unread are the paths of settings that the plugin does not get as they were
	// meant. CheckSettings finds them.
	unread [][]string
}

// CheckSettings validates a config block against its plugin's schema. The result
// contains secrets, and may go to the plugin only if there is no error.
func CheckSettings(s *Settings, schema []sdk.Attribute) (sdk.Settings, Diagnostics) {
	c := settingsCheck{Settings: s, out: map[string]json.RawMessage{}}
	s.unread = nil
	c.strays(schema)
	for _, a := range schema {
		before := len(c.diags)
		if c.attribute(a); len(c.diags) > before || c.out[a.Name] == nil && slices.Contains(c.meant, a.Name) {
			s.unread = append(s.unread, []string{a.Name})
		}
	}
	text, err := json.Marshal(c.out)
	if err != nil {
		c.problem(s.def, "Settings cannot be sent", err.Error())
	}
	c.diags.Sort()
	return sdk.NewSettings(text), c.diags
}

// Texts are the strings of one setting, read without its plugin. Mistakes are for
// CheckSettings to report.
func (s *Settings) Texts(name string) (texts []string) {
	if v := s.value(name); v.IsNull() || setNames(&texts, v) != nil {
		return nil
	}
	return texts
}

// value is null unless the setting is there and can be evaluated.
func (s *Settings) value(name string) cty.Value {
	if a := s.body.Attributes[name]; a != nil {
		v, diags := a.Expr.Value(s.ctx)
		if v, _ = v.UnmarkDeep(); !diags.HasErrors() && v.IsWhollyKnown() {
			return v
		}
	}
	return cty.NullVal(cty.DynamicPseudoType)
}

type settingsCheck struct {
	*Settings
	out   map[string]json.RawMessage
	diags Diagnostics
	// meant are settings that are there under a wrong name, in a wrong place, or
	// without a value.
	meant []string
}

func (c *settingsCheck) problem(r hcl.Range, summary, detail string) {
	c.diags = append(c.diags, c.doc.errorAt(r, summary, detail))
}

// attribute checks one setting and puts it into the settings.
func (c *settingsCheck) attribute(a sdk.Attribute) {
	want, err := ctyjson.UnmarshalType([]byte(a.Type))
	if err != nil {
		c.problem(c.def, "Plugin with a broken schema", fmt.Sprintf("Its setting %q has a type that cannot be read: %v. Use another version of the plugin.", a.Name, err))
		return
	}
	got, ok := c.body.Attributes[a.Name]
	if !ok {
		c.require(a, c.def)
		return
	}
	if !a.Sensitive {
		c.doc.show(got.Expr.Range())
	}
	v, ok := evaluator{c.doc, c.ctx, c.problem}.eval(got.Expr)
	if !ok {
		c.meant = append(c.meant, a.Name)
		return
	}
	c.doc.secrets.classify(a, v)
	v, _ = v.UnmarkDeep()
	c.convert(a, got, v, want)
}

func (c *settingsCheck) require(a sdk.Attribute, r hcl.Range) {
	if a.Required && !slices.Contains(c.meant, a.Name) {
		detail := fmt.Sprintf("The plugin needs %q: %s.", a.Name, strings.TrimSuffix(a.Doc, "."))
		if a.Sensitive {
			detail += fmt.Sprintf(" Keep it out of the file: %s = env(\"...\").", a.Name)
		}
		c.problem(r, "Missing setting", detail)
	}
}

func (c *settingsCheck) convert(a sdk.Attribute, got *hclsyntax.Attribute, v cty.Value, want cty.Type) {
	if !c.shape(spot{got.Expr, a.Name}, v, want) {
		return
	}
	converted, err := convert.Convert(v, want)
	if err != nil { // types that do not fit together, such as a list's elements
		c.problem(got.Expr.Range(), "Wrong type", fmt.Sprintf("%q must be %s.", a.Name, typeName(want)))
		return
	}
	if converted.IsNull() {
		c.require(a, got.Expr.Range())
		return
	}
	if !converted.IsWhollyKnown() && len(c.doc.withheld) > 0 {
		converted = c.standIn(got, converted)
	}
	if !converted.IsWhollyKnown() {
		c.problem(got.Expr.Range(), "No value", "The value cannot be known before the pipeline runs.")
		return
	}
	text, err := ctyjson.Marshal(converted, want)
	if err != nil {
		c.problem(got.Expr.Range(), "Value cannot be sent", fmt.Sprintf("Write %s here.", typeName(want)))
		return
	}
	c.out[a.Name] = text
}
