package main

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
)

// minOverTelegraf is how many times Telegraf's rate is expected of twg.
const minOverTelegraf = 2.0

// minPeerRecords is twenty of twg's transactions. With fewer, those that are under way
// when the clock starts flatter whoever has several connections.
const minPeerRecords = 200_000

// publish prints the tables, and keeps them and every run beside the settings.
func (f *field) publish(dir string) error {
	var text bytes.Buffer
	f.write(io.MultiWriter(os.Stdout, &text))
	return errors.Join(writeJSON(filepath.Join(dir, "result.json"), f), os.WriteFile(filepath.Join(dir, "result.md"), text.Bytes(), 0o644))
}

// write writes Markdown.
func (f *field) write(out io.Writer) {
	fmt.Fprintf(out, "%s records, %d cores.\n", withCommas(f.Options.Records), runtime.NumCPU())
	if len(f.Competitors[0].Rounds) > 0 {
		f.writeRates(out)
	}
	if f.Competitors[0].Killed != nil {
		f.writeFaults(out)
	}
	for _, name := range slices.Sorted(maps.Keys(f.Skipped)) {
		fmt.Fprintf(out, "\nSkipped %s: %s\n", name, f.Skipped[name])
	}
}

func (f *field) writeRates(out io.Writer) {
	fmt.Fprint(out, "\n| program | rows/s | twg's lead (range) | CPU s per million | PostgreSQL's | peak MB | fewest arrived |\n|---|---|---|---|---|---|---|\n")
	target := ""
	for _, c := range f.Competitors {
		lead := leadOf(f.Competitors[0].Rounds, c.Rounds)
		if len(lead) == 0 {
			continue
		}
		c.writeRate(out, lead)
		if c.Name == "telegraf" {
			target = fmt.Sprintf(" Expected: %.0f times Telegraf: %s.", minOverTelegraf, verdict(median(lead) >= minOverTelegraf))
		}
	}
	f.writeCeilings(out)
	if f.Options.Records < minPeerRecords {
		target = fmt.Sprintf(" Not judged: rates and CPU are unreliable below ROWS=%d.", minPeerRecords)
	}
	fmt.Fprintf(out, "\nMedians of %d rounds.%s\n", len(f.Competitors[0].Rounds), target)
}

func (c *competitor) writeRate(out io.Writer, lead []float64) {
	m := typical(c.Rounds)
	fewest := slices.MinFunc(c.Rounds, func(a, b lap) int { return cmp.Compare(a.Rows-a.Duplicates, b.Rows-b.Duplicates) })
	fmt.Fprintf(out, "| %s %s | %s | %s | %.1f | %.1f | %.0f | %s |\n", c.Name, c.Version, inHundreds(m.Rate),
		withRange(lead), m.CPU, m.DatabaseCPU, m.Memory, withCommas(fewest.Rows-fewest.Duplicates))
}

// writeCeilings compares them with Telegraf, whose rate the target is about, or else with twg.
func (f *field) writeCeilings(out io.Writer) {
	other := f.Competitors[max(0, slices.IndexFunc(f.Competitors, func(c *competitor) bool { return c.Name == "telegraf" }))]
	head := "\n| PostgreSQL alone, given | rows/s | times " + other.Name + " (range) | PostgreSQL's CPU s per million |\n|---|---|---|---|\n"
	for _, c := range f.Ceilings {
		if lead := leadOf(c.Rounds, other.Rounds); len(lead) > 0 {
			m := typical(c.Rounds)
			fmt.Fprintf(out, "%s| %s | %s | %s | %.1f |\n", head, c.Name, inHundreds(m.Rate), withRange(lead), m.DatabaseCPU)
			head = ""
		}
	}
}

func (f *field) writeFaults(out io.Writer) {
	fmt.Fprint(out, "\n| program | kill -9: duplicates / lost | outage: duplicates / lost | peak MB in the outage |\n|---|---|---|---|\n")
	for _, c := range f.Competitors {
		if c.Killed != nil {
			fmt.Fprintf(out, "| %s | %s | %s | %.0f |\n", c.Name, c.Killed, c.Outage, c.Outage.Memory)
		}
	}
}

func (o ordeal) String() string {
	s := withCommas(o.Duplicates) + " / " + withCommas(o.Lost)
	if o.Restarted {
		s += ", needed a restart"
	}
	return s
}

func withRange(ratios []float64) string {
	return fmt.Sprintf("%.2f (%.2f-%.2f)", median(ratios), slices.Min(ratios), slices.Max(ratios))
}

func inHundreds(x float64) string { return withCommas(int64(x+50) / 100 * 100) }

func withCommas(n int64) string {
	if n < 1000 {
		return strconv.FormatInt(n, 10)
	}
	return fmt.Sprintf("%s,%03d", withCommas(n/1000), n%1000)
}
