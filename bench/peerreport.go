package main

import (
	"bytes"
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
		lead := f.Competitors[0].leadOver(c)
		if len(lead) == 0 {
			continue
		}
		c.writeRate(out, lead)
		if c.Name == "telegraf" {
			target = fmt.Sprintf(" Expected: %.0f times Telegraf: %s.", minOverTelegraf, verdict(median(lead) >= minOverTelegraf))
		}
	}
	if f.Options.Records < minPeerRecords {
		target = fmt.Sprintf(" Not judged: rates and CPU are unreliable below ROWS=%d.", minPeerRecords)
	}
	fmt.Fprintf(out, "\nMedians of %d rounds.%s\n", len(f.Competitors[0].Rounds), target)
}

func (c *competitor) writeRate(out io.Writer, lead []float64) {
	var rate, cpu, server, memory []float64
	var arrived []int64
	for _, l := range c.Rounds {
		rate, cpu, server = append(rate, l.Rate), append(cpu, l.CPU), append(server, l.DatabaseCPU)
		memory, arrived = append(memory, l.Memory), append(arrived, l.Rows-l.Duplicates)
	}
	fmt.Fprintf(out, "| %s %s | %s | %.2f (%.2f-%.2f) | %.1f | %.1f | %.0f | %s |\n", c.Name, c.Version, withCommas(int64(median(rate)+50)/100*100),
		median(lead), slices.Min(lead), slices.Max(lead), median(cpu), median(server), median(memory), withCommas(slices.Min(arrived)))
}

// leadOver is the ratio of the two rates in each round.
func (c *competitor) leadOver(other *competitor) (ratios []float64) {
	for i := range min(len(c.Rounds), len(other.Rounds)) {
		ratios = append(ratios, c.Rounds[i].Rate/other.Rounds[i].Rate)
	}
	return ratios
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

func withCommas(n int64) string {
	if n < 1000 {
		return strconv.FormatInt(n, 10)
	}
	return fmt.Sprintf("%s,%03d", withCommas(n/1000), n%1000)
}
