package column

import (
	"fmt"
	"time"

	"github.com/twg-io/twg/host/contract/value"
)

// inZone turns a clock time into an instant, or the other way round. Of two instants
// with the same clock time it takes the earlier.
func (b *Buffer) inZone(v value.Value, m moment) (moment, error) {
	zone := b.reading.Zone
	switch {
	case zone == nil && m.local:
		return m, fmt.Errorf("%s has no time zone: set zone, or use timestamp(%s,local)", v.Brief(), b.typ.Unit)
	case zone == nil:
		return m, fmt.Errorf("%s has a time zone and the column has none: set zone, or use timestamp", v.Brief())
	case !m.local:
		m.sec += offsetAt(zone, m.sec)
		return m, nil
	}
	for _, near := range [...]int64{m.sec - secondsPerDay, m.sec + secondsPerDay} {
		if offset := offsetAt(zone, near); offsetAt(zone, m.sec-offset) == offset {
			m.sec -= offset
			return m, nil
		}
	}
	if start, ok := m.afterSkippedMidnight(zone); ok {
		return start, nil
	}
	return m, fmt.Errorf("clocks in %s skipped %s", zone, v.Brief())
}

// afterSkippedMidnight is the first instant of the day, since midnight often stands for a
// date. It fails for other times, and if clocks skipped the whole day.
func (m moment) afterSkippedMidnight(zone *time.Location) (moment, bool) {
	if m.sec%secondsPerDay != 0 || m.nanos != 0 || m.tooFine {
		return m, false
	}
	jump, _ := time.Unix(m.sec-offsetAt(zone, m.sec-secondsPerDay), 0).In(zone).ZoneBounds()
	return moment{sec: jump.Unix()}, jump.Unix()+offsetAt(zone, jump.Unix()) < m.sec+secondsPerDay
}

func offsetAt(zone *time.Location, sec int64) int64 {
	_, offset := time.Unix(sec, 0).In(zone).Zone()
	return int64(offset)
}
