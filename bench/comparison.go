package main

import (
	"fmt"
	"io"
	"strings"
	"text/tabwriter"
)

// comparison is a row of two builds: this tree against a commit.
type comparison struct {
	Name    string `json:"name"`
	Records int64  `json:"records"`
	versions
	Differences []difference `json:"differences"`
	// Unjudged says why it cannot be told whether a difference is more than noise;
	// empty: it can.
	Unjudged string  `json:"not_judged,omitempty"`
	Rounds   []round `json:"rounds"`
}

// difference is that of one figure. Base and Tree are medians over the pairs.
type difference struct {
	What   string  `json:"what"`
	Unit   string  `json:"unit"`
	Base   float64 `json:"base"`
	Tree   float64 `json:"this_tree"`
	Change change  `json:"difference"`
	// Noise is the difference of the base to itself.
	Noise change `json:"noise"`
	// Beyond: Change is more than noise.
	Beyond bool `json:"beyond_noise"`
}

func (c *comparison) conclude() {
	if len(c.Rounds) < minPairs {
		c.Unjudged = fmt.Sprintf("fewer than %d pairs (RUNS)", minPairs)
	}
	for _, f := range [][2]string{{rateFigure, "rows/s"}, {cpuFigure, "s/M"}, {hostFigure, "s/M"}, {sourceFigure, "s/M"}, {sinkFigure, "s/M"}} {
		c.Differences = append(c.Differences, c.difference(f[0], f[1]))
	}
}

func (c *comparison) difference(what, unit string) difference {
	var base, tree, changes, noises []float64
	for _, r := range c.Rounds {
		base, tree = append(base, r.Base[what]), append(tree, r.Tree[what])
		if min(r.Base[what], r.Tree[what], r.Itself[what], r.Opposite[what]) <= 0 {
			c.Unjudged = "a run was too short to measure its CPU (ROWS)"
			return difference{What: what, Unit: unit}
		}
		changes, noises = append(changes, r.Tree[what]/r.Base[what]), append(noises, r.Opposite[what]/r.Itself[what])
	}
	d := difference{What: what, Unit: unit, Base: median(base), Tree: median(tree), Change: changeOf(changes), Noise: changeOf(noises)}
	d.Beyond = c.Unjudged == "" && d.Change.beyond(d.Noise)
	return d
}

// beyond reports whether c is surely not nothing, and more than what the same
// build shows against itself.
func (c change) beyond(noise change) bool {
	return (c.Low > 0 || c.High < 0) && (c.Percent < noise.Low || c.Percent > noise.High)
}

func (c change) String() string {
	return fmt.Sprintf("%+.1f %% (%+.1f to %+.1f)", c.Percent, c.Low, c.High)
}

func (c comparison) write(out io.Writer) {
	fmt.Fprintf(out, "%s: this tree (%s) against %s, %d pairs of %d records\n", c.Name, c.Tree, c.Base, len(c.Rounds), c.Records)
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', tabwriter.AlignRight)
	fmt.Fprintln(w, "\t\tbase\tthis tree\tdifference\tbase against itself\t")
	for _, d := range c.Differences {
		fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%s\t%s\t\n", d.What, d.Unit, number(d.Base), number(d.Tree), d.Change, d.Noise)
	}
	w.Flush()
	fmt.Fprintln(out, "  "+c.verdict())
	c.writeHostRatio(out)
}

// The host is to take at most maxHostRatio of the CPU that it took at hostBaseline.
const (
	hostBaseline = "13e048d"
	maxHostRatio = 0.65
)

func (c comparison) writeHostRatio(out io.Writer) {
	for _, d := range c.Differences {
		if d.What != hostFigure || d.Base == 0 {
			continue
		}
		ratio := 1 + d.Change.Percent/100
		fmt.Fprintf(out, "  The host takes %.2f of the base's CPU", ratio)
		if strings.HasPrefix(c.Base, hostBaseline) {
			fmt.Fprintf(out, " (expected: <= %.2f) %s", maxHostRatio, verdict(ratio <= maxHostRatio))
		}
		fmt.Fprintln(out)
	}
}

// verdict says in words which differences are more than noise.
func (c comparison) verdict() string {
	if c.Unjudged != "" {
		return "Whether a difference is more than noise cannot be told: " + c.Unjudged + "."
	}
	var beyond []string
	for _, d := range c.Differences {
		if d.Beyond {
			beyond = append(beyond, fmt.Sprintf("%s %+.1f %%", d.What, d.Change.Percent))
		}
	}
	if len(beyond) == 0 {
		return "No difference is beyond the noise."
	}
	return "Beyond the noise: " + strings.Join(beyond, ", ") + "."
}
