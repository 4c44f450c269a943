package config

import (
	"fmt"
	"maps"
	"slices"

	"github.com/hashicorp/hcl/v2/hclsyntax"

	"github.com/twg-io/twg/sdk"
)

// strays reports what does not belong in a config block, and notes which settings
// were meant by it, or by what stands beside the block.
func (c *settingsCheck) strays(schema []sdk.Attribute) {
	var known []string
	for _, a := range schema {
		known = append(known, a.Name)
	}
	for _, b := range c.body.Blocks {
		c.problem(b.TypeRange, "Unexpected block", fmt.Sprintf("Plugin settings are attributes. Write %s = { ... }.", b.Type))
		c.meant = append(c.meant, b.Type)
	}
	for _, name := range slices.Sorted(maps.Keys(c.body.Attributes)) {
		if !slices.Contains(known, name) {
			c.unknown(c.body.Attributes[name], known)
		}
	}
	c.besideConfig(known)
}

func (c *settingsCheck) unknown(a *hclsyntax.Attribute, known []string) {
	meant, advice := closest(a.Name, known), didYouMean(a.Name, known)
	switch {
	case c.isOuterAttribute(a.Name):
		meant, advice = a.Name, "It is an attribute of the sink block: move it up, out of config."
	case slices.Contains(namesOf(pipelineAttributes), a.Name):
		meant, advice = a.Name, "It is an attribute of the pipeline block: move it up there."
	}
	c.meant = append(c.meant, meant)
	c.doc.doubt(meant, a.NameRange)
	c.problem(a.NameRange, "Unknown setting", fmt.Sprintf("The plugin has no setting %q. %s", a.Name, advice))
}

// isOuterAttribute reports whether the block around config has such an attribute.
func (c *settingsCheck) isOuterAttribute(name string) bool {
	return c.outer.Type == "sink" && slices.Contains(namesOf(sinkAttributes), name)
}

// besideConfig notes the settings that Load has refused outside of config.
func (c *settingsCheck) besideConfig(known []string) {
	for name := range c.outer.Body.Attributes {
		if name == "config" {
			c.meant = append(c.meant, known...)
		} else if !c.isOuterAttribute(name) {
			c.meant = append(c.meant, name)
		}
	}
	for _, b := range c.outer.Body.Blocks {
		if b.Body != c.body {
			c.meant = slices.AppendSeq(append(c.meant, b.Type), maps.Keys(b.Body.Attributes))
		}
	}
}
