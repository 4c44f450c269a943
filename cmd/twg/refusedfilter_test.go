package main

import (
	"testing"
	"time"
)

func TestSinceTakesDaysDatesAndAges(t *testing.T) {
	wednesday := time.Date(2026, 4, 1, 10, 0, 0, 0, time.UTC)
	for text, want := range map[string]string{
		"Monday": "03-30 00h", "wed": "04-01 00h", "thursday": "03-26 00h", "today": "04-01 00h",
		"yesterday": "03-31 00h", "2h": "04-01 08h", "7d": "03-25 10h", "2026-01-31": "01-31 00h",
		"2026-01-31 08:00:00": "01-31 08h", "2026-01-31T08:00:00": "01-31 08h", "2026-01-31T08:00:00Z": "01-31 08h",
	} {
		if got, err := parseSince(text, wednesday); err != nil || got.Format("01-02 15h") != want {
			t.Errorf("%s: %v, %v; want %s", text, got, err, want)
		}
	}
}

func TestAHugeAgeDoesNotWrapAround(t *testing.T) {
	if age, err := parseAge("213504d"); err != nil || age < 100_000*24*time.Hour {
		t.Errorf("213504d is %s (%v)", age, err)
	}
	if age, err := parseAge("-213503d"); err == nil {
		t.Errorf("-213503d is %s", age)
	}
}
