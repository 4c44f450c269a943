package infer

import (
	"fmt"
	"strings"
	"testing"
)

func TestCSVWithoutHeader(t *testing.T) {
	for _, d := range []string{",", ";", "\t", "|"} {
		records := []string{"2026-01-31 10:00:00.080 UTC" + d + d + `"a, b"`, "2026-01-31 10:00:01.000 UTC" + d + "7" + d + "\"select\n'\"\"'\""}
		s := sampleOf("", records...)
		r, err := Contract("log", s)
		if err != nil {
			t.Fatalf("%q: %v", d, err)
		}
		const want = "column_1 timestamp; column_2 int64 null; column_3 string"
		if got := outline(r.Contract); got != want || r.Contract.Delimiter != d || r.Refused > 0 || !strings.Contains(fmt.Sprint(r.Guesses), "without a header") {
			t.Errorf("%q: got %s, delimiter %q, %v", d, got, r.Contract.Delimiter, r.Guesses)
		}
	}
}

func TestUnreadableSampleGetsAdvice(t *testing.T) {
	for _, c := range []struct{ header, records, advice string }{
		{"", "10:00:00,123 started\n10:00:01,456 stopped", `format = "string"`},
		{"", "one, two, three\none, two, three, four", `format = "string"`},
		{"", "2026-01-31 10:00:00,123 INFO done, in 7 ms", `format = "string"`},
		{"", `10.0.0.1 "GET / HTTP/1.1" 200 "Mozilla/5.0 (Windows NT 10.0; Win64; x64)"`, `format = "string"`},
		{"", `10:00:00 stdout F {"a":1,"b":2,"c":3}`, `format = "string"`},
		{"", "cpu,host=a usage=1,idle=3 1700000000", `format = "string"`},
		{"", `{"a":1,"b":2,"c":NaN}`, ""},
		{"0,LOG,0", "0,ERROR,0", "header = false"},
	} {
		_, err := Contract("log", sampleOf(c.header, strings.Split(c.records, "\n")...))
		if err == nil || !strings.Contains(err.Error(), c.advice) || c.advice == "" && strings.Contains(err.Error(), "If") {
			t.Errorf("%s: got %v, want advice %q", c.records, err, c.advice)
		}
	}
}
