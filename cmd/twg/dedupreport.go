package main

import (
	"fmt"
	"io"
	"text/tabwriter"
	"time"

	"github.com/twg-io/twg/host/contract/preview"
	"github.com/twg-io/twg/host/dedup"
)

type dedupReport struct {
	By string `json:"by"`
	dedup.Report
	Notes []string `json:"notes"`
}

func (c *dedupMeasureCmd) caveats(r dedup.Report) []string {
	notes := []string{}
	note := func(applies bool, format string, args ...any) {
		if applies {
			notes = append(notes, fmt.Sprintf(format, args...))
		}
	}
	var lacking, untimed int64
	for _, t := range r.Topics {
		lacking, untimed = lacking+t.NotCompared, untimed+t.Untimed
	}
	note(len(r.Topics) == 0, "There are no records.")
	note(r.WindowCut, "Memory cut the window to as little as %s, so there may be more repeats. Raise --memory-mib.", time.Duration(r.ReachMS)*time.Millisecond)
	note(lacking > 0 && c.By == "key", "Records without a key or an event time were not compared. Name JSON fields with --key and --time, or use --by value.")
	note(lacking > 0 && c.By == "value", "Records without a value were not compared.")
	note(untimed > 0, "Records without a usable timestamp (%s) were compared with each other, whatever the window.", grouped(untimed))
	note(c.By == "key" && c.Time == "", "The record's timestamp served as event time. If a resent record gets a new one, use --time.")
	return notes
}

func (c *dedupMeasureCmd) print(a *app, r dedupReport) error {
	if c.JSON {
		return writeJSON(a, r)
	}
	compared := map[string]string{"key": "key and event time", "value": "value"}[c.By]
	fmt.Fprintf(a.stdout, "Records with the same %s as one up to %s earlier:\n\n", compared, c.Window)
	err := writeRepeats(a.stdout, r.Topics)
	for _, note := range r.Notes {
		fmt.Fprintf(a.stdout, "\n%s\n", preview.Printable(note))
	}
	return err
}

func writeRepeats(out io.Writer, topics []dedup.Topic) error {
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, "TOPIC\tRECORDS\tCOMPARED\tREPEATS\tSHARE\tLONGEST GAP")
	for _, t := range topics {
		compared, share, gap := t.Records-t.NotCompared, "-", "-"
		if compared > 0 {
			share = fmt.Sprintf("%.2f%%", 100*float64(t.Repeats)/float64(compared))
		}
		if t.Repeats > 0 && t.Untimed < compared {
			gap = (time.Duration(t.LongestGapMS) * time.Millisecond).String()
		}
		fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%s\t%s\n", preview.Printable(t.Name), grouped(t.Records), grouped(compared), grouped(t.Repeats), share, gap)
	}
	return w.Flush()
}
