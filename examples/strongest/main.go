// Strongest reads the Parquet table that "make run" has written and prints its five
// strongest earthquakes. It knows nothing of twg; with DuckDB it would be
//
//	select place, mag, time from 'out/earthquakes/*.parquet' order by mag desc, time limit 5
package main

import (
	"cmp"
	"fmt"
	"log"
	"os"
	"path/filepath"
	"slices"
	"text/tabwriter"
	"time"

	"github.com/parquet-go/parquet-go"
)

const table = "out/earthquakes/*.parquet"

type earthquake struct {
	Place string    `parquet:"place,optional"`
	Mag   float64   `parquet:"mag,optional"`
	Time  time.Time `parquet:"time,optional,timestamp(microsecond)"`
}

func main() {
	log.SetFlags(0)
	quakes, err := read()
	if err != nil {
		log.Fatal(err)
	}
	slices.SortFunc(quakes, func(a, b earthquake) int { return cmp.Or(cmp.Compare(b.Mag, a.Mag), a.Time.Compare(b.Time)) })
	fmt.Printf("\nThe strongest of the %d earthquakes in %s:\n\n", len(quakes), table)
	show(quakes[:min(5, len(quakes))])
}

func read() (all []earthquake, _ error) {
	files, _ := filepath.Glob(table) // the pattern is well formed
	for _, file := range files {
		rows, err := parquet.ReadFile[earthquake](file)
		if err != nil {
			return nil, fmt.Errorf("read %s: %w", file, err)
		}
		all = append(all, rows...)
	}
	if len(all) == 0 {
		return nil, fmt.Errorf("there are no rows in %s; make run writes them", table)
	}
	return all, nil
}

func show(quakes []earthquake) {
	w := tabwriter.NewWriter(os.Stdout, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, "place\tmagnitude\ttime (UTC)")
	for _, q := range quakes {
		fmt.Fprintf(w, "%s\t%.1f\t%s\n", q.Place, q.Mag, q.Time.UTC().Format(time.DateTime))
	}
	w.Flush()
}
