package merge

import (
	"slices"

	"github.com/twg-io/twg/plugins/parquet/footer"
	"github.com/twg-io/twg/plugins/parquet/parts"
)

// file is what the plan needs to know of a part.
type file struct {
	parts.Part
	rows, bytes int64
	written     footer.Period
	// blank: a raw commit without spans, which a checkpoint replaces entirely.
	blank bool
	// alone: it is large enough, or waits for a prune.
	alone bool
}

func (f file) plus(next file) file {
	switch {
	case next.blank:
		return f
	case f.blank:
		return next
	}
	written := footer.Period{First: min(f.written.First, next.written.First), Last: max(f.written.Last, next.written.Last)}
	return file{rows: f.rows + next.rows, bytes: f.bytes + next.bytes, written: written, alone: f.alone || next.alone}
}

// group is neighbours that become one file.
type group []file

// manyBlanks are worth a merge by themselves.
const manyBlanks = 16

func (g group) worthwhile() bool { return len(g.filled()) > 1 || len(g) > manyBlanks }

func (g group) filled() group {
	return slices.DeleteFunc(slices.Clone(g), func(f file) bool { return f.blank })
}

func (g group) merged() parts.Part {
	return parts.Part{First: g[0].First, Last: g[len(g)-1].Last, Merged: true}
}

func (g group) parts() (out []parts.Part) {
	for _, f := range g {
		out = append(out, f.Part)
	}
	return out
}

func (g group) sum() file {
	total := file{blank: true}
	for _, f := range g {
		total = total.plus(f)
	}
	return total
}
