package config

import (
	"fmt"
	"maps"
	"math"
	"slices"

	"github.com/hashicorp/hcl/v2/hclsyntax"
	"github.com/zclconf/go-cty/cty"

	"github.com/twg-io/twg/host/contract/spec"
)

// Contract is a contract block. Whether its parts fit together is for
// host/contract to say; Locate puts its findings into the file.
type Contract struct {
	spec.Contract

	block
	registry string
	parts    map[part]block
}

// part names a column or rule block.
type part struct{ kind, name string }

var contractAttributes = []attribute[*Contract]{
	{"format", cty.String, "json", func(c *Contract, v cty.Value) error {
		return oneOf(&c.Format, v, spec.Formats...)
	}},
	{"key_format", cty.String, "", func(c *Contract, v cty.Value) error { return oneOf(&c.Keys.Format, v, spec.Primitives...) }},
	{"key_window", cty.String, "", func(c *Contract, v cty.Value) error {
		return oneOf(&c.Keys.Window, v, spec.TimeWindow, spec.SessionWindow)
	}},
	{"tombstones", cty.String, "", func(c *Contract, v cty.Value) error {
		return oneOf(&c.Tombstones, v, spec.FilterTombstones, spec.RefuseTombstones, spec.RowTombstones)
	}},
	{"nested_json", cty.DynamicPseudoType, "", func(c *Contract, v cty.Value) error { return setNames(&c.NestedJSON, v) }},
	textAttribute("doc", func(c *Contract) *string { return &c.Doc }),
	{"primary_key", cty.DynamicPseudoType, "", func(c *Contract, v cty.Value) error { return setNames(&c.PrimaryKey, v) }},
	textAttribute("event_time", func(c *Contract) *string { return &c.EventTime }),
	textAttribute("when", func(c *Contract) *string { return &c.When }),
	textAttribute("delete_when", func(c *Contract) *string { return &c.DeleteWhen }),
	textAttribute("filter", func(c *Contract) *string { return &c.Filter }),
	{"keep_other", cty.Bool, "true", func(c *Contract, v cty.Value) error {
		c.DropOther = v.False()
		return nil
	}},
	textAttribute("delimiter", func(c *Contract) *string { return &c.Delimiter }),
	{"envelope", cty.String, "", func(c *Contract, v cty.Value) error { return oneOf(&c.Envelope, v, spec.Debezium, spec.Connect) }},
	textAttribute("placeholder", func(c *Contract) *string { return &c.Placeholder }),
	{"decimals", cty.String, "", func(c *Contract, v cty.Value) error { return oneOf(&c.Decimals, v, "base64", "text") }},
	{"skip_truncate", cty.Bool, "false", func(c *Contract, v cty.Value) error {
		c.SkipTruncate = v.True()
		return nil
	}},
	textAttribute("registry", func(c *Contract) *string { return &c.registry }),
	textAttribute("subject", func(c *Contract) *string { return &c.Schema.Subject }),
	{"version", cty.Number, "", func(c *Contract, v cty.Value) error {
		var n int64
		err := setCount(&n, v, math.MaxInt32)
		c.Schema.Version = int(n)
		return err
	}},
	textAttribute("schema_file", func(c *Contract) *string { return &c.Schema.File }),
	textAttribute("message", func(c *Contract) *string { return &c.Schema.Message }),
	textAttribute("key_schema_file", func(c *Contract) *string { return &c.Schema.KeyFile }),
	textAttribute("key_message", func(c *Contract) *string { return &c.Schema.KeyMessage }),
	{"framing", cty.String, "", func(c *Contract, v cty.Value) error {
		return oneOf(&c.Schema.Framing, v, "confluent", "header", "none")
	}},
}

var ruleAttributes = []attribute[*spec.Rule]{
	textAttribute("expr", func(r *spec.Rule) *string { return &r.Expr }),
}

// Contract returns the contract of that name, or nil.
func (c *Config) Contract(name string) *Contract {
	if i := slices.Index(c.ContractNames(), name); i >= 0 {
		return c.Contracts[i]
	}
	return nil
}

// ContractNames are in the order of the file.
func (c *Config) ContractNames() (names []string) {
	for _, k := range c.Contracts {
		names = append(names, k.Name)
	}
	return names
}

// readContracts runs before the pipelines are read, so that blocks may come in any order.
func (d *decoder) readContracts(body *hclsyntax.Body, c *Config) {
	c.Registries = map[string]*spec.Registry{}
	for _, b := range blocksOf(body, "registry") {
		d.addRegistry(c, b)
	}
	for _, b := range blocksOf(body, "contract") {
		k := d.contract(b)
		d.findRegistry(k, c.Registries)
		if c.Contract(k.Name) != nil {
			d.problem(k.def, "Contract name used twice", fmt.Sprintf("There is a contract %q above. Give each its own name.", k.Name))
		} else if k.Name != "" {
			c.Contracts = append(c.Contracts, k)
		}
	}
}

func (d *decoder) contract(b *hclsyntax.Block) *Contract {
	c := &Contract{Contract: spec.Contract{Name: d.labels(b, "name")[0]}, parts: map[part]block{}}
	c.block = decodeBlock(d, b, contractAttributes, c)
	d.doc.secrets.addPlain(c.Name)
	for _, inner := range blocksOf(b.Body, "column") {
		d.addColumn(c, inner)
	}
	for _, inner := range blocksOf(b.Body, "rule") {
		r := spec.Rule{Name: d.labels(inner, "name")[0]}
		if d.addPart(c, part{"rule", r.Name}, decodeBlock(d, inner, ruleAttributes, &r, "expr")) {
			c.Rules = append(c.Rules, r)
		}
	}
	return c
}

// addPart reports whether the block has a name of its own.
func (d *decoder) addPart(c *Contract, p part, b block) bool {
	first, twice := c.parts[p]
	switch {
	case p.name == "":
		c.doubtful = true
		return false
	case twice:
		d.problem(b.def, "Name used twice", fmt.Sprintf("There is a %s %q in line %d. Give each its own name.", p.kind, p.name, first.def.Start.Line))
		return false
	}
	c.parts[p] = b
	d.doc.secrets.addPlain(p.name)
	return true
}

func (d *decoder) findRegistry(c *Contract, registries map[string]*spec.Registry) {
	if c.registry == "" {
		return
	}
	if c.Schema.Registry = registries[c.registry]; c.Schema.Registry == nil {
		c.doubtful = true
		d.problem(c.valueAt("registry"), "Unknown registry", noSuchBlock("registry", c.registry, slices.Sorted(maps.Keys(registries))))
	}
}

func noSuchBlock(kind, name string, names []string) string {
	if len(names) == 0 {
		return fmt.Sprintf("This file has no %s. Add a block %[1]s %q { ... } at its top level.", kind, name)
	}
	return fmt.Sprintf("There is no %s %q. %s", kind, name, didYouMean(name, names))
}
