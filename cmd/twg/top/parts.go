package top

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/twg-io/twg/host/admin/view"
)

func sink(s *view.Sink) string {
	open := "open"
	if !s.Open {
		open = bad.Styled("NO SESSION")
	}
	return named("sink", fmt.Sprintf("%s · %s · half of the answers %s, 99 %% %s · %s failed sessions",
		clean(s.Name), open, quantile(&s.Latency, .5), quantile(&s.Latency, .99), count(s.Restarts)))
}

// answers is how fast a secondary answers live, if it has.
func answers(l *view.Lane) []string {
	if half := quantile(&l.Latency, .5); half != "-" {
		return []string{fmt.Sprintf("half of the answers %s, 99 %% %s", half, quantile(&l.Latency, .99))}
	}
	return nil
}

func plugins(in []view.Plugin) []string {
	var parts []string
	for _, p := range in {
		text := fmt.Sprintf("%s (%s) %d", clean(p.Part), clean(p.Name), p.PID)
		switch {
		case p.PID == 0:
			text = fmt.Sprintf("%s (%s) %s", clean(p.Part), clean(p.Name), bad.Styled("DOWN"))
		case p.Stopped:
			text += " " + bad.Styled("STOPPED")
		}
		if p.Restarts > 0 {
			text += fmt.Sprintf(", %s restarts", count(p.Restarts))
		}
		parts = append(parts, text)
	}
	if parts == nil {
		return nil
	}
	return []string{named("plugins", strings.Join(parts, " · "))}
}

// streams lists them with the greatest lag first.
func streams(in []view.Stream) []string {
	if len(in) == 0 {
		return nil
	}
	out := []string{pale.Styled(fmt.Sprintf("  %-30s %14s %14s %14s %12s %9s", "stream", "committed", "durable", "end", "lag", "age"))}
	list := slices.SortedStableFunc(slices.Values(in), func(a, b view.Stream) int { return cmp.Compare(b.Lag, a.Lag) })
	for _, s := range list {
		behind, old := "unknown", "unknown"
		if s.Lag >= 0 {
			behind, old = lag([]view.Stream{s})
		}
		out = append(out, fmt.Sprintf("  %-30s %14s %14s %14s %12s %9s", fmt.Sprintf("%s/%d", clean(s.Topic), s.Partition),
			position(s.Committed), position(s.Frontier), position(s.End), behind, old))
	}
	return out
}
