package column

import (
	"regexp"
	"strings"
)

// parseTimestamp reads RFC 3339 and what databases make of it: a space for the T,
// short offsets, no offset, no seconds, no time. Package time would cut digits and
// refuse leap seconds.
func parseTimestamp(s string) (moment, bool) {
	days, ok := parseDate(s)
	if !ok || len(s) == 10 {
		return ofDays(days), ok
	}
	if s[10:] == "Z" {
		return moment{sec: days * secondsPerDay}, true
	}
	m, rest, ok := parseClock(s[11:])
	offset, known := parseOffset(rest)
	m.sec, m.local = m.sec+days*secondsPerDay-offset, rest == ""
	return m, ok && known && (s[10]|0x20 == 't' || s[10] == ' ')
}

// twoDigits is more than 99 if s has none at i.
func twoDigits(s string, i int) int64 {
	if i+1 >= len(s) || s[i]-'0' > 9 || s[i+1]-'0' > 9 {
		return 1e4
	}
	return int64(s[i]-'0')*10 + int64(s[i+1]-'0')
}

var daysInMonth = [...]int64{0, 31, 29, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31}

func parseDate(s string) (days int64, ok bool) {
	if len(s) < 10 || s[4] != '-' || s[7] != '-' {
		return 0, false
	}
	year, month, day := twoDigits(s, 0)*100+twoDigits(s, 2), twoDigits(s, 5), twoDigits(s, 8)
	if year > 9999 || month > 12 || day < 1 || day > daysInMonth[month] || month == 2 && day == 29 && !isLeap(year) {
		return 0, false
	}
	if month < 3 { // in years that begin in March, the leap day comes last
		year, month = year-1, month+12
	}
	const daysTo1970 = 719469
	return year*365 + year/4 - year/100 + year/400 + (153*(month-3)+2)/5 + day - daysTo1970, true
}

func isLeap(year int64) bool { return year%4 == 0 && (year%100 != 0 || year%400 == 0) }

func parseClock(s string) (m moment, rest string, ok bool) {
	hour, minute, second := twoDigits(s, 0), twoDigits(s, 3), int64(0)
	if hour > 24 || minute > 59 || s[2] != ':' {
		return m, "", false
	}
	if rest = s[5:]; rest != "" && rest[0] == ':' {
		if second = twoDigits(rest, 1); second > 60 {
			return m, "", false
		}
		m.nanos, m.tooFine, rest = parseFraction(rest[3:])
	}
	m.sec = hour*3600 + minute*60 + second
	return m, rest, hour < 24 || minute+second+m.nanos == 0
}

func parseFraction(s string) (nanos int64, tooFine bool, rest string) {
	if len(s) < 2 || s[0] != '.' || s[1]-'0' > 9 {
		return 0, false, s
	}
	i := 1
	for ; i < len(s) && s[i]-'0' <= 9; i++ {
		if i <= 9 {
			nanos += int64(s[i]-'0') * pow10[9-i]
		} else if s[i] != '0' {
			tooFine = true
		}
	}
	return nanos, tooFine, s[i:]
}

// zoneName may follow an offset, as in Java and RFC 9557. The offset alone says which instant it is.
var zoneName = regexp.MustCompile(`^\[[\w/+:-]+]$`)

func parseOffset(s string) (seconds int64, ok bool) {
	if s == "Z" || s == "" || s == "z" || s == " UTC" {
		return 0, true
	}
	if i := strings.IndexByte(s, '['); i > 0 && zoneName.MatchString(s[i:]) {
		return parseOffset(s[:i])
	}
	s = strings.TrimPrefix(s, " ")
	hours, minutes := twoDigits(s, 1), int64(0)
	if len(s) == 5 || len(s) == 6 && s[3] == ':' {
		minutes = twoDigits(s, len(s)-2)
	} else if len(s) != 3 {
		return 0, false
	}
	if seconds = hours*3600 + minutes*60; s[0] == '-' {
		seconds = -seconds
	}
	return seconds, hours < 24 && minutes < 60 && (s[0] == '+' || s[0] == '-')
}
