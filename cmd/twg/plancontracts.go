package main

import (
	"fmt"
	"slices"
	"strings"

	"github.com/twg-io/twg/host/config"
	"github.com/twg-io/twg/host/contract/spec"
	"github.com/twg-io/twg/sdk"
)

// contractPlan is a contract as far as it is known without a registry.
type contractPlan struct {
	sdk.Contract
	Format     spec.Format `json:"format"`
	Envelope   string      `json:"envelope,omitempty"`
	Registry   string      `json:"registry,omitempty"`
	When       string      `json:"when,omitempty"`
	DeleteWhen string      `json:"delete_when,omitempty"`
	Filter     string      `json:"filter,omitempty"`
	Rules      []string    `json:"rules,omitempty"`
}

func planContracts(p *checkedPipeline, secrets *config.Secrets) (out []contractPlan) {
	if p.contracts == nil {
		return nil
	}
	for _, table := range p.contracts.Set.Tables() {
		i := slices.IndexFunc(p.Contracts, func(c spec.Contract) bool { return c.Name == table.Name })
		out = append(out, planContract(p.Contracts[i], table, secrets.Hide))
	}
	return out
}

func planContract(c spec.Contract, table sdk.Contract, hide func(string) string) contractPlan {
	out := contractPlan{Contract: table, Format: c.Format, Envelope: c.Envelope, When: hide(c.When), DeleteWhen: hide(c.DeleteWhen), Filter: hide(c.Filter)}
	out.Doc, out.Topics = hide(table.Doc), nil
	for _, topic := range table.Topics {
		out.Topics = append(out.Topics, hide(topic))
	}
	for _, r := range c.Rules {
		out.Rules = append(out.Rules, r.Name)
	}
	if hasRegistry(c) {
		out.Registry, out.Version = c.Schema.Registry.Name, "" // it depends on the schema
	}
	return out
}

func (c contractPlan) write(b *strings.Builder) {
	heading(b, fmt.Sprintf("Contract %q", c.Name))
	for _, line := range [][2]string{
		{"format", string(c.Format)}, {"envelope", c.Envelope}, {"registry", c.Registry}, {"topics", strings.Join(c.Topics, ", ")},
		{"when", c.When}, {"delete when", c.DeleteWhen}, {"columns", c.columnsText()}, {"primary key", strings.Join(c.PrimaryKey, ", ")},
		{"event time", c.EventTime}, {"rules", strings.Join(c.Rules, ", ")}, {"filter", c.Filter},
	} {
		if line[1] != "" {
			paragraph(b, "  ", line[0]+": "+line[1])
		}
	}
}

func (c contractPlan) columnsText() string {
	if len(c.Columns) == 0 {
		return "those of the schema, which is fetched and pinned at the start"
	}
	columns := make([]string, len(c.Columns))
	for i, column := range c.Columns {
		if columns[i] = column.Name + " " + column.Type.String(); column.Nullable {
			columns[i] += " or null"
		}
	}
	return strings.Join(columns, ", ")
}

func registryCosts(p *checkedPipeline) []cost {
	if !p.hasTypedSink() || !slices.ContainsFunc(p.Contracts, hasRegistry) {
		return nil
	}
	return []cost{{"the schema registry is away", "No record is refused for that. A stream that brings a new schema waits, and the others go on. A start that needs a schema waits for it."}}
}
