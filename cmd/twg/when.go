package main

import (
	"strings"
	"time"
)

const whenForms = "an age (2h, 7d), a day (monday, yesterday), a date (2026-01-31) or a time (2026-01-31T12:00:00Z)"

// parseWhen reads one of whenForms. Without a zone it is in UTC.
func parseWhen(text string, now time.Time) (time.Time, bool) {
	if age, err := parseAge(text); err == nil {
		return now.Add(-age), true
	}
	for _, layout := range []string{time.RFC3339, "2006-01-02T15:04:05", time.DateTime, time.DateOnly} {
		if t, err := time.Parse(layout, text); err == nil {
			return t, true
		}
	}
	return namedDay(strings.ToLower(text), now)
}

// namedDay is the start of the latest day of that name, which may be today.
func namedDay(name string, now time.Time) (time.Time, bool) {
	for back := range 7 {
		day := now.UTC().Truncate(24*time.Hour).AddDate(0, 0, -back)
		weekday := strings.ToLower(day.Weekday().String())
		if name == weekday || name == weekday[:3] || name == "today" || name == "yesterday" && back == 1 {
			return day, true
		}
	}
	return time.Time{}, false
}
