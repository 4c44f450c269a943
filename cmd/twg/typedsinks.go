package main

import (
	"fmt"
	"log/slog"
	"strings"

	"github.com/twg-io/twg/host/admin/view"
	"github.com/twg-io/twg/host/pipeline"
	"github.com/twg-io/twg/host/typed"
	"github.com/twg-io/twg/host/typed/trail"
)

// typedSinks are the typed sinks of a pipeline while a command writes to them.
type typedSinks struct {
	of     *checkedPipeline
	tables map[string]*typed.Tables // by sink; nil for a raw one
	holder *trail.Link              // nil: no records are held
}

// anyShare is a max_refused_percent that is never passed.
const anyShare = 100

// openTables covers the sinks whose plugins were asked. Close the result.
func (p *checkedPipeline) openTables(maxRefusedPercent float64, log *slog.Logger) typedSinks {
	out := typedSinks{of: p, tables: map[string]*typed.Tables{}}
	for _, s := range p.sinksThat(p.converts) {
		cfg := typed.Config{Name: s.Name, Caps: s.plugin.caps, Contracts: loadedContracts{p.contracts}, MaxRefusedPercent: maxRefusedPercent, Logger: log.With("pipeline", p.Name)}
		if s.IsTrail() {
			p.makeTrail(&cfg, s)
		}
		out.tables[s.Name] = typed.New(cfg)
	}
	return out
}

func (t typedSinks) close() {
	t.holder.Close()
	for _, tables := range t.tables {
		tables.Close()
	}
}

func (t typedSinks) attach(cfg *pipeline.Config) {
	cfg.Tables = t.tables[t.of.gate().Name]
	for i, s := range cfg.Secondaries {
		cfg.Secondaries[i].Tables = t.tables[s.Name]
	}
}

// view has an entry for each sink and contract, in the order of the file.
func (t typedSinks) view() (out []view.Table) {
	if len(t.tables) == 0 {
		return nil
	}
	for _, s := range t.of.sinksThat(t.of.showsOutcomes) {
		out = append(out, t.viewOf(s.Name)...)
	}
	return out
}

func (t typedSinks) viewOf(sink string) (out []view.Table) {
	if t.tables[sink] == nil {
		return nil
	}
	counts := t.tables[sink].Counts()
	for _, c := range t.of.Contracts {
		out = append(out, tableView(sink, c.Name, counts))
	}
	return out
}

func tableView(sink, contract string, counts []typed.Count) view.Table {
	v := view.Table{Sink: sink, Contract: contract}
	for _, c := range counts {
		switch {
		case c.Contract != contract:
		case c.Outcome == typed.Clean:
			v.Clean += c.Records
		case c.Outcome == typed.Filtered:
			v.Filtered += c.Records
		default:
			v.Refused += c.Records
			v.Refusals = append(v.Refusals, view.Refusal{Reason: string(c.Reason), Rule: c.Rule, Records: c.Records})
		}
	}
	return v
}

// outcomeLines leaves out the tables that got no record.
func outcomeLines(tables []view.Table) (lines []string) {
	for _, t := range tables {
		if t.Clean+t.Refused+t.Filtered > 0 {
			lines = append(lines, fmt.Sprintf("contract %q in sink %q: %s clean, %s refused%s, %s filtered",
				t.Contract, t.Sink, grouped(t.Clean), grouped(t.Refused), refusalsText(t.Refusals), grouped(t.Filtered)))
		}
	}
	return lines
}

func refusalsText(refusals []view.Refusal) string {
	if len(refusals) == 0 {
		return ""
	}
	parts := make([]string, len(refusals))
	for i, r := range refusals {
		parts[i] = strings.TrimSpace(r.Reason+" "+r.Rule) + ": " + grouped(r.Records)
	}
	return " (" + strings.Join(parts, ", ") + ")"
}

func totalRefused(tables []view.Table) (n int64) {
	for _, t := range tables {
		n += t.Refused
	}
	return n
}
