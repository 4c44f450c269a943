package column

import (
	"errors"
	"fmt"
	"time"

	"github.com/twg-io/twg/host/contract/value"
)

// parts are a year, month, day, hour, minute, second and fraction, as Jackson lists them.
type parts [7]int

const yearPart, hourPart, minutePart, fractionPart = 0, 3, 4, 6

var errFraction = errors.New(`the list ends with a fraction of a second: say what it counts with unit = "ns", which is Jackson's default, or "ms"`)

// listed reads a list that begins with the given part.
func (b *Buffer) listed(v value.Value, first int) (moment, error) {
	p := parts{1970, 1, 1}
	if !p.fill(v, first) {
		return moment{}, b.misfit(v)
	}
	perSecond, fraction := value.PerSecond(b.reading.Unit), int64(p[fractionPart])
	if fraction >= perSecond {
		return moment{}, errFraction
	}
	t := time.Date(p[0], time.Month(p[1]), p[2], p[3], p[4], p[5], 0, time.UTC)
	if p != (parts{t.Year(), int(t.Month()), t.Day(), t.Hour(), t.Minute(), t.Second(), p[fractionPart]}) {
		return moment{}, fmt.Errorf("%s is no valid %s", v.Brief(), b.typ.Kind)
	}
	return moment{sec: t.Unix(), nanos: fraction * (1e9 / perSecond), local: true}, nil
}

// fill wants a whole date, or else at least the minute. A short year could be a day.
func (p *parts) fill(list value.Value, first int) bool {
	next := first
	for m := range list.Members() {
		n, ok := m.Int()
		if !ok || n < 0 || n >= 1e9 || next == len(p) {
			return false
		}
		p[next], next = int(n), next+1
	}
	return p[yearPart] >= 100 && (next > minutePart || next == hourPart && first == yearPart)
}
