package value

import (
	"encoding/base64"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/go-json-experiment/json/jsontext"
)

// AppendJSON appends v as JSON. A number, list or object that came as JSON keeps
// its spelling.
func (v Value) AppendJSON(dst []byte) []byte {
	switch v.Kind() {
	case Missing, Null:
		return append(dst, "null"...)
	case Bool:
		return strconv.AppendBool(dst, v.Bool())
	case Number:
		return append(dst, v.Text()...)
	case Float:
		if f := v.Float(); !math.IsNaN(f) && !math.IsInf(f, 0) {
			return append(dst, v.Text()...)
		}
	case List:
		return v.appendMembers(dst, '[', ']')
	case Object:
		return v.appendMembers(dst, '{', '}')
	}
	return AppendQuoted(dst, v.Spelling())
}

// Spelling is the text that stands for v where JSON has no such kind.
func (v Value) Spelling() string {
	s := v.Text()
	switch v.Kind() {
	case Float:
		return strings.Replace(strings.TrimPrefix(s, "+"), "Inf", "Infinity", 1)
	case Bytes:
		return base64.StdEncoding.EncodeToString([]byte(s))
	case UUID:
		return fmt.Sprintf("%x-%x-%x-%x-%x", s[:4], s[4:6], s[6:8], s[8:10], s[10:])
	case Date:
		return v.UTC().Format(time.DateOnly)
	case Time:
		return v.spellTime()
	case Timestamp:
		if s = v.UTC().Format(time.RFC3339Nano); v.Local() {
			return strings.TrimSuffix(s, "Z")
		}
	}
	return s
}

// spellTime does not wrap around: MySQL's times run from -838 to 838 hours.
func (v Value) spellTime() string {
	sec, nanos := v.Seconds()
	sign := ""
	if sec < 0 {
		sign, sec, nanos = "-", -sec, -nanos
	}
	t := time.Unix(sec, nanos).UTC()
	return fmt.Sprintf("%s%02d:%s", sign, t.Unix()/3600, t.Format("04:05.999999999"))
}

func (v Value) appendMembers(dst []byte, opener, closer byte) []byte {
	if v[0].text != "" {
		return append(dst, v[0].text...)
	}
	dst = append(dst, opener)
	start := len(dst)
	for m := range v.Members() {
		if len(dst) > start {
			dst = append(dst, ',')
		}
		if v.Kind() == Object {
			dst = append(AppendQuoted(dst, m.Name()), ':')
		}
		dst = m.AppendJSON(dst)
	}
	return append(dst, closer)
}

// AppendQuoted appends s as a string of JSON.
func AppendQuoted(dst []byte, s string) []byte {
	dst, _ = jsontext.AppendQuote(dst, s) // a tree's text is UTF-8
	return dst
}

// Brief describes v in a message.
func (v Value) Brief() string {
	const limit = 48
	if v.Kind() >= List && !v.isFewNumbers() || v.Kind() == Bytes {
		return v.Kind().String()
	}
	b := v.AppendJSON(nil)
	if len(b) > limit {
		return strings.ToValidUTF8(string(b[:limit]), "") + "..."
	}
	return string(b)
}

// isFewNumbers is true of a list that may be a date's parts.
func (v Value) isFewNumbers() bool {
	return v.Kind() == List && len(v) > 2 && len(v) <= 8 && !slices.ContainsFunc(v[1:], func(n node) bool { return n.kind != Number })
}
