package lockstep

import (
	"slices"
	"time"

	"pgregory.net/rapid"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// positions is small, so that intervals meet often.
const positions = 12

func (p *pair) number(what string, least, most int64) int64 {
	return rapid.Int64Range(least, most).Draw(p.t, what)
}

func (p *pair) sometimes(what string) bool { return p.number(what, 0, 3) == 3 }

// mostlyFirst keeps most calls on one stream, lane or claim.
func mostlyFirst[T any](p *pair, what string, from []T) T {
	if p.sometimes("any " + what) {
		return from[p.number(what, 0, int64(len(from)-1))]
	}
	return from[0]
}

func several[T any](p *pair, what string, least int64, draw func() T) (out []T) {
	for range p.number(what, least, 2) {
		out = append(out, draw())
	}
	return out
}

func (p *pair) stream() sdk.Stream { return mostlyFirst(p, "stream", p.streams) }
func (p *pair) lane() string       { return mostlyFirst(p, "lane", p.lanes) }

// epoch is the current one, an older one, or one that was never issued.
func (p *pair) epoch(s sdk.Stream) sdk.Epoch {
	return mostlyFirst(p, "epoch", append(slices.Clone(p.epochs[s]), sdk.Epoch{Number: 1, Token: [16]byte{1}}))
}

func (p *pair) interval() coverage.Interval {
	from := p.number("from", 0, positions-1)
	return coverage.Interval{From: from, Next: p.number("next", from+1, positions)}
}

func (p *pair) intervals(what string) []coverage.Interval { return several(p, what, 0, p.interval) }

func (p *pair) void() coverage.Void {
	return coverage.Void{Interval: p.interval(), Reason: coverage.Reason(p.number("reason", int64(coverage.BeforeStart), int64(coverage.Retention)))}
}

// ttl ends on the half hour, so that the test's own duration does not matter.
func (p *pair) ttl() time.Duration {
	return time.Duration(p.number("ttl", 0, 2))*time.Hour + 30*time.Minute
}
