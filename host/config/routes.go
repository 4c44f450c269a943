package config

import (
	"errors"
	"slices"
	"strconv"

	"github.com/hashicorp/hcl/v2/hclsyntax"
	"github.com/zclconf/go-cty/cty"

	"github.com/twg-io/twg/host/contract/spec"
)

// setNames takes one name, or a list of them.
func setNames(into *[]string, v cty.Value) error {
	values := []cty.Value{v}
	if isList(v) && v.LengthInt() > 0 {
		values = v.AsValueSlice()
	}
	for _, e := range values {
		if e.IsNull() || e.Type() != cty.String {
			return errors.New(`Write a name in quotes, or a list of one or more: ["a", "b"].`)
		}
		if slices.Contains(*into, e.AsString()) {
			return errors.New("A name is in the list twice. Take one out.")
		}
		*into = append(*into, e.AsString())
	}
	return nil
}

func setRefusedPercent(p *Pipeline, v cty.Value) error {
	percent, _ := v.AsBigFloat().Float64()
	if percent < 0 || percent > 100 {
		return errors.New("Write a number from 0 to 100.")
	}
	p.MaxRefusedPercent = percent
	return nil
}

// route gives the pipeline the contracts that a block names, and returns the
// names of those that exist.
func (d *decoder) route(p *Pipeline, body *hclsyntax.Body, names []string) (found []string) {
	for i, name := range names {
		at := descend(body.Attributes["contract"].Expr, []string{strconv.Itoa(i)}).Range()
		c := p.file.Contract(name)
		if c == nil {
			d.problem(at, UnknownContract, noSuchBlock("contract", name, p.file.ContractNames()))
			d.doc.doubt(aRoute, at)
			continue
		}
		if found = append(found, name); !p.Uses(name) {
			p.Contracts = append(p.Contracts, c.Contract)
		}
		if i < len(names)-1 && takesAll(c) {
			d.problem(at, "Contract takes every record", "The first contract that fits gets a record, so those after this one get none. Give it a condition, when = \"...\", or put it last.")
		}
	}
	return found
}

// takesAll leaves out formats with a schema, whose message may tell records apart.
func takesAll(c *Contract) bool {
	return !c.doubtful && c.When == "" && (c.Format == spec.JSON || c.Format == spec.CSV || c.Format.Primitive())
}

// Uses reports whether some topic of the pipeline has that contract.
func (p *Pipeline) Uses(contract string) bool {
	return slices.ContainsFunc(p.Contracts, func(c spec.Contract) bool { return c.Name == contract })
}

// RoutesInDoubt reports whether a mistake may have cost the pipeline a contract.
func (p *Pipeline) RoutesInDoubt() bool {
	return slices.ContainsFunc(p.doc.doubts, func(x doubt) bool {
		return slices.Contains(routing, x.name) && p.doc.reaches(x, p.def.Start.Line)
	})
}

// aRoute is in doubt where a contract is named that does not exist.
const aRoute = "a topic's contract"

var routing = []string{aRoute, "contract", "topic"}

func (d *decoder) unusedContracts(c *Config) {
	for _, k := range c.Contracts {
		mayUse := func(p *Pipeline) bool { return p.Uses(k.Name) || p.RoutesInDoubt() }
		if len(c.Pipelines) > 0 && !slices.ContainsFunc(c.Pipelines, mayUse) {
			d.diags = append(d.diags, d.doc.warningAt(k.def, "Contract that no pipeline uses",
				"Write contract = "+strconv.Quote(k.Name)+" in a pipeline or topic block, or take the contract out."))
		}
	}
}
