package contract

import (
	"strings"
	"testing"
)

func TestAZoneAppliesToComputedLocalTimes(t *testing.T) {
	const record = `{"local":"2024-07-01 00:30","day":"2024-03-31","clock":"12:00","instant":"2024-07-01T00:30:00Z","visits":[{"at":"2024-01-01 09:00"}]}`
	const inBerlin, clockOfBerlin = "timestamp; zone Europe/Berlin; expr ", "timestamp(s,local); zone Europe/Berlin; expr "
	for column, want := range map[string]string{
		inBerlin + "local":                              `"2024-06-30T22:30:00Z"`,
		inBerlin + "date(local)":                        `"2024-06-30T22:00:00Z"`,
		inBerlin + "local - duration('1.5s')":           `"2024-06-30T22:29:58.5Z"`,
		inBerlin + "day + clock":                        `"2024-03-31T10:00:00Z"`,
		inBerlin + "clock + day":                        `"2024-03-31T10:00:00Z"`,
		inBerlin + "day + duration('150m')":             `skipped "2024-03-31T02:30:00"`,
		inBerlin + "visits[0].at":                       `"2024-01-01T08:00:00Z"`,
		inBerlin + "local == null ? instant : local":    `"2024-06-30T22:30:00Z"`,
		inBerlin + "local == instant ? instant : local": `"2024-07-01T00:30:00Z"`,
		inBerlin + "date(instant)":                      `"2024-07-01T00:00:00Z"`,
		clockOfBerlin + "local":                         `"2024-07-01T00:30:00"`,
		clockOfBerlin + "instant":                       `"2024-07-01T02:30:00"`,
		clockOfBerlin + "timestamp(string(local))":      `"2024-07-01T02:30:00"`,
		"timestamp; expr day + clock":                   `"2024-03-31T12:00:00Z"`,
		"timestamp(s,local); expr local":                `"2024-07-01T00:30:00"`,
		"list(timestamp(s,local)); expr [local]":        `["2024-07-01T00:30:00"]`,
		"struct(at timestamp(s,local)); expr visits[0]": `{"at":"2024-01-01T09:00:00"}`,
		"json; expr [local]":                            `["2024-07-01T00:30:00Z"]`,
	} {
		s := plain("local timestamp(us,local)", "day date", "clock time", "instant timestamp", "visits list(struct(at timestamp(s,local)))", "v "+column)
		if got, _ := outcomes(setOf(s).NewConverter(Append), record); !strings.HasSuffix(got[0], " "+want) {
			t.Errorf("%s: got %s, want %s", column, got[0], want)
		}
	}
}

func TestLocalTextIsNoInstantBesideALocalTime(t *testing.T) {
	s := plain("s string", "v struct(a timestamp(s,local), b timestamp); expr {'a': s, 'b': s}")
	if got, _ := outcomes(setOf(s).NewConverter(Append), `{"s":"2024-07-01 00:30"}`); !strings.Contains(got[0], "has no time zone") {
		t.Error(got[0])
	}
}
