package config

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hashicorp/hcl/v2/hclsyntax"
	"github.com/zclconf/go-cty/cty"
)

// withhold is the result of a call whose secret is not there.
func (d *document) withhold(function, argument string) cty.Value {
	if call := fmt.Sprintf("%s(%q)", function, argument); !slices.Contains(d.withheld, call) {
		d.withheld = append(d.withheld, call)
	}
	return cty.UnknownVal(cty.String).Mark(sensitive{})
}

// Withheld warns of the secrets that the checks so far had to do without.
func (c *Config) Withheld() Diagnostics {
	if c.top.doc == nil || len(c.top.doc.withheld) == 0 {
		return nil
	}
	return Diagnostics{{Severity: severityWarning, File: c.Filename, Summary: "Checked without secrets", Detail: c.Secrets.Hide(
		"There is no value for " + strings.Join(c.top.doc.withheld, ", ") + ". What depends on that is checked when the pipeline starts.")}}
}

// standIn fills in what is withheld of a setting, so that the plugin can check
// the rest. Stand-ins differ, or two sinks would seem to share a target.
func (c *settingsCheck) standIn(got *hclsyntax.Attribute, v cty.Value) cty.Value {
	c.doc.doubt(got.Name, got.Range())
	v, _ = cty.Transform(v, func(path cty.Path, e cty.Value) (cty.Value, error) {
		if e.IsKnown() {
			return e, nil
		}
		c.unread = append(c.unread, append([]string{got.Name}, attributesOf(path)...))
		if e.Type() != cty.String {
			return cty.NullVal(e.Type()), nil
		}
		return cty.StringVal(fmt.Sprintf("withheld_%d_%d", got.SrcRange.Start.Byte, len(c.unread))), nil
	})
	return v
}

// attributesOf is a path as far as it leads through objects.
func attributesOf(path cty.Path) (names []string) {
	for _, step := range path {
		attr, ok := step.(cty.GetAttrStep)
		if !ok {
			break
		}
		names = append(names, attr.Name)
	}
	return names
}
