package merge

import (
	"cmp"
	"context"
	"slices"

	"github.com/twg-io/twg/plugins/parquet/footer"
	"github.com/twg-io/twg/plugins/parquet/parts"
	"github.com/twg-io/twg/plugins/parquet/tablelog"
)

const (
	// maxGroup bounds the files that go at once, and so the time in which rows are there twice.
	maxGroup = 2000
	// maxSeconds bounds the age of the files that become one raw file: a prune takes whole files.
	maxSeconds = 24 * 60 * 60
	// cheapBytes are written again without a second thought.
	cheapBytes = 1 << 20
)

// plan returns the groups to be replaced, ascending.
//
// In a raw directory they include every numbered file before the last group, however
// large. A writer that slept knows a freed number only by its predecessor being gone too.
func (r *run) plan(ctx context.Context, f folder) ([]group, error) {
	listing, err := f.List()
	if err != nil {
		return nil, err
	}
	p := planner{run: r}
	for _, part := range listing.Live {
		if part.Last > r.last || !r.raw() && part == tablelog.Header {
			continue
		}
		if err := cmp.Or(p.read(f, part), ctx.Err()); err != nil {
			return nil, err
		}
	}
	p.endGroup()
	return p.chosen(), nil
}

type planner struct {
	*run
	groups []group

	open group
	sum  file       // of open
	held parts.Held // by open
}

func (p *planner) read(f folder, part parts.Part) error {
	in, err := f.Open(part)
	if err != nil {
		return err
	}
	defer in.Close()
	spans := in.Footer.Spans
	if in.Footer.Kind == footer.Checkpoint {
		spans = nil
	}
	next := file{Part: part, rows: in.Footer.Rows, bytes: in.Footer.Bytes, written: in.Written(), blank: p.raw() && len(spans) == 0}
	next.alone = 4*next.rows >= p.MaxRows || 4*next.bytes >= p.MaxBytes || slices.ContainsFunc(spans, p.Log.Pruned)
	p.add(next, spans)
	return nil
}

func (p *planner) add(next file, spans []footer.Span) {
	if len(p.open) == 0 || !p.fits(next) || p.raw() && slices.ContainsFunc(spans, p.held.Touches) {
		p.endGroup()
	}
	p.open, p.sum = append(p.open, next), p.sum.plus(next)
	p.held.Add(spans...)
}

func (p *planner) fits(next file) bool {
	previous, both := p.open[len(p.open)-1], p.sum.plus(next)
	switch {
	case p.raw() && next.First != previous.Last+1:
		return false // a file that is put back into the gap must not pass for a leftover
	case len(p.open) >= maxGroup || previous.alone && previous.Merged:
		return false
	case next.blank || p.sum.blank:
		return true
	case p.raw() && both.written.Last-both.written.First > maxSeconds:
		return false
	}
	return !both.alone && both.rows <= p.MaxRows && both.bytes <= p.MaxBytes
}

func (p *planner) endGroup() {
	g := p.open
	for p.Thrifty && len(g) > 1 && g[0].Merged && g[0].bytes > max(cheapBytes, g[1:].sum().bytes) {
		g = g[1:]
	}
	if len(g) > 0 {
		p.groups = append(p.groups, g)
	}
	p.open, p.sum, p.held = nil, file{blank: true}, parts.Held{}
}

func (p *planner) chosen() []group {
	groups := p.groups
	for len(groups) > 0 && !groups[len(groups)-1].worthwhile() {
		groups = groups[:len(groups)-1]
	}
	return slices.DeleteFunc(groups, func(g group) bool { return len(g) == 1 && (g[0].Merged || !p.raw()) })
}
