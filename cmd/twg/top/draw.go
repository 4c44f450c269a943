package top

import (
	"fmt"
	"slices"
	"strings"

	tea "charm.land/bubbletea/v2"
	"github.com/charmbracelet/x/ansi"

	"github.com/twg-io/twg/host/admin/view"
)

var (
	bold = ansi.NewStyle().Bold()
	good = ansi.NewStyle().ForegroundColor(ansi.Green)
	bad  = ansi.NewStyle().ForegroundColor(ansi.Red).Bold()
	pale = ansi.NewStyle().Faint()
)

// View implements tea.Model.
func (m *Model) View() tea.View {
	v := tea.NewView(m.picture())
	v.AltScreen = true
	return v
}

func (m *Model) picture() string {
	all := m.lines()
	first := max(min(m.top, len(all)-m.room()), 0)
	shown := all[first:min(first+m.room(), len(all))]
	foot := "q ends"
	if hidden := len(all) - len(shown); hidden > 0 {
		foot += fmt.Sprintf(" · ↑ ↓ move · %d more lines", hidden)
	}
	out := append([]string{m.head()}, shown...)
	out = append(out, pale.Styled(foot))
	for i, l := range out {
		out[i] = ansi.Truncate(l, m.width, "")
	}
	return strings.Join(out, "\n")
}

func (m *Model) head() string {
	text := bold.Styled("twg top") + " · " + clean(m.address)
	if m.known {
		h := &m.now.Host
		text += fmt.Sprintf(" · %s · up %s", clean(h.Version), age(h.At, h.Started))
	}
	switch {
	case m.err != nil:
		return text + " · " + bad.Styled("NO ANSWER")
	case !m.known:
		return text + " · asking"
	case m.now.Ready.OK:
		return text + " · " + good.Styled("ready")
	}
	return text + " · " + bad.Styled("NOT READY")
}

// lines is all there is to show.
func (m *Model) lines() []string {
	var out []string
	if m.err != nil {
		out = append(out, fold("", clean(m.err.Error()), m.width)...)
		if m.known {
			out = append(out, "what follows is old:")
		}
	}
	for _, r := range m.now.Ready.Reasons {
		out = append(out, fold(bad.Styled("✗ "+clean(strings.Join(words(r.Pipeline, string(r.Code), r.Part), " ")))+": ", clean(r.Detail), m.width)...)
	}
	for _, r := range m.now.Ready.Notes {
		out = append(out, fold(pale.Styled("· "+clean(strings.Join(words(r.Pipeline, string(r.Code), r.Part), " ")))+": ", clean(r.Detail), m.width)...)
	}
	out = append(out, memory(m.now.Host.Memory)...)
	for i := range m.now.Host.Pipelines {
		out = append(out, "")
		for _, l := range m.pipeline(&m.now.Host.Pipelines[i]) {
			out = append(out, wrap(l, m.width)...)
		}
	}
	return out
}

func words(in ...string) []string {
	return slices.DeleteFunc(in, func(s string) bool { return s == "" })
}

func (m *Model) pipeline(p *view.Pipeline) []string {
	out := []string{bold.Styled(clean(p.Name)) + " (" + string(p.Role) + ")"}
	if p.Role.Ingests() {
		out = append(out, m.rates(p), m.gate(p))
	}
	if f := p.Flow; f != nil {
		out = append(out, budget(f), machine(f))
	}
	if p.Role.Ingests() {
		out = append(out, sink(&p.Sink))
	}
	for i := range p.Lanes {
		l := &p.Lanes[i]
		out = append(out, named("lane", clean(l.Name)+" · "+strings.Join(append(laneParts(l), answers(l)...), " · ")))
	}
	for _, t := range p.Tables {
		out = append(out, named("table", strings.Join(outcomes(t), " · ")))
	}
	out = append(out, plugins(p.Plugins)...)
	return append(out, streams(p.Streams)...)
}

func named(name, text string) string { return fmt.Sprintf("  %-8s %s", name, text) }

// sparkColumns is the width of a sparkline.
const sparkColumns = 20

func (m *Model) rates(p *view.Pipeline) string {
	h := m.seen[p.Name]
	records, seconds := lag(p.Streams)
	return named("rates", fmt.Sprintf("%s records/s %s · %s/s %s · %s records · lag %s (%s)",
		count(int64(last(h.recordRates))), sparkline(h.recordRates, sparkColumns), size(last(h.byteRates)), sparkline(h.byteRates, sparkColumns),
		count(p.Records), records, seconds))
}

func (m *Model) gate(p *view.Pipeline) string {
	g, now := &p.Gate, m.now.Host.At
	text := fmt.Sprintf("in flight %s in %s batches · oldest %s · receipt to commit %s · %s commits",
		size(float64(g.InFlightBytes)), count(g.InFlightBatches), age(now, g.Oldest), age(now, g.Durable), count(g.Commits))
	if g.CommitFailures > 0 {
		text += ", " + count(g.CommitFailures) + " failed"
	}
	return named("gate", text)
}
