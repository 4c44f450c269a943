package column

import (
	"fmt"
	"math"
	"math/bits"
	"slices"
	"time"

	"github.com/twg-io/twg/host/contract/value"
	"github.com/twg-io/twg/sdk"
)

const (
	secondsPerDay = 86400
	// The years 1 to 9999, which every reader of a table knows.
	firstSecond, lastSecond = -62135596800, 253402300799
)

// moment counts from 1970 or from midnight. A local one is in no particular zone.
type moment struct {
	sec, nanos int64
	local      bool
	// tooFine says that the text has digits beyond nanoseconds.
	tooFine bool
}

func momentOf(v value.Value) moment {
	if v.Kind() == value.Date {
		return ofDays(v.Days())
	}
	sec, nanos := v.Seconds()
	return moment{sec: sec, nanos: nanos, local: v.Local()}
}

func ofDays(days int64) moment {
	return moment{sec: min(max(days, math.MinInt32), math.MaxInt32) * secondsPerDay, local: true}
}

func (b *Buffer) moment(v value.Value) (moment, error) {
	if k := v.Kind(); k == value.Timestamp || k == value.Date {
		return momentOf(v), nil
	}
	if m, ok := parseTimestamp(word(v)); ok {
		return m, nil
	}
	if v.Kind() == value.List {
		return b.listed(v, yearPart)
	}
	if b.typ.Kind == sdk.TypeDate && b.reading.debezium() && b.reading.Unit == "" {
		days, err := b.integer(v)
		return ofDays(days), err
	}
	return b.counted(v)
}

// counted reads a number of the column's unit.
func (b *Buffer) counted(v value.Value) (moment, error) {
	if b.reading.Unit == "" && b.number(v) != nil {
		return moment{}, fmt.Errorf(`%s is a number: say what it counts with unit = "s", "ms", "us" or "ns"`, v.Brief())
	}
	n, err := b.exact(v, digitsToNanos(b.reading.Unit))
	if err != nil {
		return moment{}, err
	}
	abs := n.Abs()
	if abs.HighBits() >= 1e6 {
		return moment{}, b.inexact(v, errRange)
	}
	sec, nanos := bits.Div64(uint64(abs.HighBits()), abs.LowBits(), 1e9)
	t := time.Unix(int64(n.Sign())*int64(sec), int64(n.Sign())*int64(nanos))
	// Debezium counts the clock time of a column without a zone as if it were UTC.
	local := b.typ.Local && b.reading.Zone == nil || b.reading.debezium() && b.reading.Zone != nil && !b.reading.Instants
	return moment{sec: t.Unix(), nanos: int64(t.Nanosecond()), local: local}, nil
}

func digitsToNanos(unit sdk.TimeUnit) int {
	return slices.Index(pow10[:], 1e9/value.PerSecond(unit))
}

func (b *Buffer) addTimestamp(v value.Value) error {
	m, err := b.moment(v)
	if err == nil && m.local != b.typ.Local {
		m, err = b.inZone(v, m)
	}
	if err != nil {
		return err
	}
	if m.sec < firstSecond || m.sec > lastSecond || b.typ.Unit == sdk.Nanoseconds && !m.fitsNanos() {
		return b.inexact(v, errRange)
	}
	return b.putMoment(v, m, value.PerSecond(b.typ.Unit))
}

func (m moment) fitsNanos() bool { return time.Unix(0, m.sec*1e9+m.nanos).Unix() == m.sec }

func (b *Buffer) putMoment(v value.Value, m moment, perSecond int64) error {
	ticks := m.nanos * perSecond
	if (ticks%1e9 != 0 || m.tooFine) && !b.reading.Truncate {
		return fmt.Errorf("%w; truncate = true drops the last digits", b.inexact(v, errRounded))
	}
	b.putInt(m.sec*perSecond + ticks/1e9)
	return nil
}

func (b *Buffer) addDate(v value.Value) error {
	m, err := b.moment(v)
	switch {
	case err != nil:
		return err
	case m.sec < firstSecond || m.sec > lastSecond:
		return b.inexact(v, errRange)
	case m.sec%secondsPerDay != 0 || m.nanos != 0 || m.tooFine:
		return b.inexact(v, errRounded)
	}
	b.putInt(m.sec / secondsPerDay)
	return nil
}

func (b *Buffer) addTime(v value.Value) error {
	m, err := b.clock(v)
	if err != nil {
		return err
	}
	if m.sec < 0 || m.sec > secondsPerDay || m.sec == secondsPerDay && m.nanos > 0 {
		return b.inexact(v, errRange)
	}
	return b.putMoment(v, m, 1e6)
}

func (b *Buffer) clock(v value.Value) (moment, error) {
	if v.Kind() == value.Time {
		return momentOf(v), nil
	}
	if m, rest, ok := parseClock(word(v)); ok && (rest == "" || rest == "Z") {
		return m, nil
	}
	if v.Kind() == value.List {
		return b.listed(v, hourPart)
	}
	return b.counted(v)
}
