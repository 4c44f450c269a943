package main

import (
	"fmt"
	"strings"
	"time"
)

func (r *auditReport) text() string {
	var b strings.Builder
	fmt.Fprintf(&b, "Pipeline %q", r.Pipeline)
	if !r.Since.IsZero() {
		fmt.Fprintf(&b, " since %s", r.Since.Format(time.RFC3339))
	}
	fmt.Fprintf(&b, ": %s refused, %s resolved, %s open\n", groupedCount(r.Refused, "record"), grouped(r.Resolved), grouped(r.Open))
	r.writeCauses(&b)
	r.writeOutcomes(&b)
	r.writeCaveats(&b)
	return b.String()
}

func (r *auditReport) writeCauses(b *strings.Builder) {
	if len(r.Causes) == 0 {
		return
	}
	b.WriteByte('\n')
	t := table(b, "contract", "version", "reason", "rule", "refused", "resolved", "open", "latest")
	for _, c := range r.Causes {
		t.row(orDash(c.Contract), orDash(c.Version), c.Reason, orDash(c.Rule), grouped(c.Refused), grouped(c.Resolved), grouped(c.Open), c.Latest.Format(time.RFC3339))
	}
	t.w.Flush()
}

func (r *auditReport) writeOutcomes(b *strings.Builder) {
	if len(r.Outcomes) == 0 {
		return
	}
	b.WriteString("\nThe records of raw, as the contracts judged them for the trail:\n\n")
	t := table(b, "contract", "version", "records", "clean", "refused", "filtered")
	for _, o := range r.Outcomes {
		t.row(o.Contract, o.Version, grouped(o.Clean+o.Refused+o.Filtered), grouped(o.Clean), grouped(o.Refused), grouped(o.Filtered))
	}
	t.w.Flush()
}

func (r *auditReport) writeCaveats(b *strings.Builder) {
	if r.Held > 0 {
		fmt.Fprintf(b, "\nStored only in sink %q, with the event 'held': %s.\n", r.Sink, groupedCount(r.Held, "record"))
	}
	if r.Missing > 0 {
		fmt.Fprintf(b, "\nINCOMPLETE: the trail lacks %s of raw; twg status says where.\n", groupedCount(r.Missing, "position"))
	}
	if r.Unchecked != "" {
		fmt.Fprintf(b, "\nThe trail may be behind, and could not be compared with the other sinks: %s\n", r.Unchecked)
	}
}
