package main

import (
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"text/tabwriter"
)

// minRatio is the share of the yardstick's rate that is expected of each row.
var minRatio = map[string]float64{
	"kafka-parquet": 1.0, "kafka-parquet-zstd": 1.1,
	"kafka-postgres": 1.1, "kafka-postgres-zstd": 1.3,
}

const maxHostCPU = 1.6

// doubt says why the row cannot be judged; empty: it can. A yardstick that itself
// takes long, without the database, is none.
func (r row) doubt() string {
	limit := 7.0
	if strings.Contains(r.Name, postgresSink) {
		limit = 3
	}
	if r.YardstickCPU <= limit {
		return ""
	}
	return fmt.Sprintf("the yardstick took %.2f CPU seconds per million records, more than %.0f: this machine is too slow or too busy", r.YardstickCPU, limit)
}

// verdict is empty for a row that cannot be judged.
func (r row) verdict(ok bool) string {
	if r.Unjudged != "" {
		return "-"
	}
	return verdict(ok)
}

type report struct {
	Rows        []row        `json:"rows"`
	Scenarios   []scenario   `json:"scenarios,omitempty"`
	Comparisons []comparison `json:"comparisons,omitempty"`
	Memory      memory       `json:"memory"`
	Options     options      `json:"options"`
}

// writeJSON replaces the file at path.
func writeJSON(path string, r any) error {
	b, err := json.MarshalIndent(r, "", "  ")
	if err != nil {
		return fmt.Errorf("encode report: %w", err)
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return fmt.Errorf("write report: %w", err)
	}
	if err := os.WriteFile(path, append(b, '\n'), 0o644); err != nil {
		return fmt.Errorf("write report: %w", err)
	}
	return nil
}

func writeTable(out io.Writer, r report) {
	if len(r.Rows) > 0 {
		writeRows(out, r)
	}
	for _, s := range r.Scenarios {
		s.write(out)
	}
	for _, c := range r.Comparisons {
		c.write(out)
	}
}

func writeRows(out io.Writer, r report) {
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', tabwriter.AlignRight)
	fmt.Fprintln(w, "row\ttwg rows/s\tyardstick\tratio\ttarget\t\thost CPU\t\tsource\tsink\tbroker\tdatabase\tyardstick\tits database\tpeak MB\thost MB\tgrowth\t")
	for _, x := range r.Rows {
		fmt.Fprintf(w, "%s\t%.0f\t%.0f\t%.2f\t%.1f\t%s\t%.2f\t%s\t%.2f\t%.2f\t%.2f\t%.2f\t%.2f\t%.2f\t%.0f\t%.0f\t%+.1f\t\n",
			x.Name, x.TwgRowsPerS, x.YardstickRowsPerS, x.Ratio, minRatio[x.Name], x.verdict(x.Ratio >= minRatio[x.Name]),
			x.HostCPU, x.verdict(x.HostCPU <= maxHostCPU), x.SourceCPU, x.SinkCPU, x.BrokerCPU, x.DatabaseCPU, x.YardstickCPU, x.YardstickDatabaseCPU,
			x.PeakRSS, x.HostPeakRSS, x.HostRSSGrowth)
	}
	w.Flush()
	for _, x := range r.Rows {
		if x.Unjudged != "" {
			fmt.Fprintf(out, "%s is not judged: %s\n", x.Name, x.Unjudged)
		}
	}
	fmt.Fprintf(out, "host memory over %d records in one run: peak %.0f MB, growth %+.1f MB (%s)\n",
		r.Memory.Records, r.Memory.HostPeakRSS, r.Memory.HostRSSGrowth, flatness(r.Memory))
	fmt.Fprintf(out, "medians of %d alternating pairs; CPU in seconds per million records; expected: host CPU <= %.1f\n",
		r.Options.Runs, maxHostCPU)
}

// flatness allows a tenth of the peak, which is what the garbage collector's
// pacing moves by itself. A run that hardly fills memory_budget only shows the
// host's start.
func flatness(m memory) string {
	if m.Records < 1_000_000 {
		return "too few records to tell"
	}
	if m.HostRSSGrowth <= m.HostPeakRSS/10 {
		return "flat"
	}
	return "rising"
}

func verdict(ok bool) string {
	if ok {
		return "PASS"
	}
	return "short"
}
