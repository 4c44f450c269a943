package main

import (
	"fmt"
	"io"
	"strings"
	"text/tabwriter"
)

// screenWidth is the width of the smallest terminal in common use.
const screenWidth = 80

// writeScreen writes the short form of the plan: one screen for each pipeline.
func (p plan) writeScreen(w io.Writer) error {
	var b strings.Builder
	for i, x := range p.Pipelines {
		if i > 0 {
			b.WriteByte('\n')
		}
		x.writeSinks(&b, p.File)
		x.writeOutages(&b)
		x.writeGivenUp(&b)
	}
	p.writeUsualMemory(&b)
	b.WriteString("For the reasons, rarer failures and worst-case memory, add --explain.\n")
	_, err := io.WriteString(w, b.String())
	return err
}

func (p pipelinePlan) writeSinks(b *strings.Builder, file string) {
	job, gate := "only rebuilds secondary sinks", "reads"
	if p.Source != nil {
		job, gate = "reads from "+p.Source.Plugin, "gates"
	}
	fmt.Fprintf(b, "Pipeline %q (%s) %s\n", p.Name, file, job)
	p.Sink.writeLine(b, gate)
	if p.Holder != nil {
		p.Holder.writeLine(b, "gates")
	}
	for _, s := range p.Secondaries {
		if s.Role != "secondary" {
			s.Plugin += " (" + s.Role + ")"
		} else if s.Mode != "" && len(p.Secondaries) > 1 { // no room for two lines each
			s.Plugin, s.tableLine = s.Plugin+" ("+s.Mode+")", ""
		}
		s.writeLine(b, "follows")
	}
	if p.Source != nil {
		fmt.Fprintf(b, "A position is committed only once everything before it is durable in %q.\n", p.Gate)
	}
}

func (p pluginPlan) writeLine(b *strings.Builder, role string) {
	about := append([]string{p.Plugin}, p.Targets...)
	if p.sealsAfter > 0 {
		about = append(about, "a file within "+p.sealsAfter.String())
	}
	fmt.Fprintf(b, "  %-8s %q: %s\n", role, p.Name, strings.Join(about, ", "))
	if p.tableLine != "" {
		fmt.Fprintf(b, "  %-8s %s\n", "", p.tableLine)
	}
}

func (p pipelinePlan) writeOutages(b *strings.Builder) {
	table := tabwriter.NewWriter(b, 0, 0, 2, ' ', 0)
	fmt.Fprint(table, "\nWhen\tLost\tSent again\tWait\n")
	for _, o := range p.outages {
		fmt.Fprintf(table, "%s\t%s\t%s\t%s\n", o.when, o.lost, o.again, o.wait)
	}
	table.Flush()
	for _, note := range p.notes {
		wrap(b, screenWidth, "", note)
	}
	b.WriteByte('\n')
}

func (p pipelinePlan) writeGivenUp(b *strings.Builder) {
	if len(p.OptOuts) == 0 {
		b.WriteString("Given up: nothing.\n")
		return
	}
	b.WriteString("Given up:\n")
	for _, o := range p.OptOuts {
		wrap(b, screenWidth, "  ", o)
	}
}

func (p plan) writeUsualMemory(b *strings.Builder) {
	label := "Memory"
	if len(p.Pipelines) > 1 {
		label = "\nMemory of all pipelines"
	}
	fmt.Fprintf(b, "%s: usually below %s, host and plugins together.\n", label, bytesText(p.Memory.Usual))
}
