// Package value is a decoded record, whatever its format was: a flat list of nodes
// that is reused from record to record and points into the record's bytes.
package value

import (
	"iter"
	"math"
	"strconv"
	"time"
)

// Kind is what a value is.
type Kind uint8

const (
	Missing Kind = iota
	Null
	Bool
	// Number is exact: an integer, a decimal or a number of JSON.
	Number
	Float
	String
	Bytes
	UUID
	Date
	Time
	Timestamp
	List
	Object
)

func (k Kind) String() string {
	return [...]string{"nothing", "null", "a bool", "a number", "a float", "text", "bytes", "a UUID",
		"a date", "a time", "a timestamp", "a list", "an object"}[k]
}

type node struct {
	name string
	// text is the content of a string, bytes or UUID, and the JSON of anything else
	// that came as JSON.
	text string
	// n is a bool, a number's digits, a float's bits, days, seconds, 1 if text is retyped, or
	// the count of nodes in a list or object, itself included.
	n int64
	// aux is a number's scale, a float's size, nanoseconds, or what names a shape.
	aux  int32
	kind Kind
	// small says that n and aux hold the number.
	small, local, untyped bool
}

// Value is a node followed by all that it contains; nil is a missing value. It is
// valid, like every string that it returns, until its tree is reset or the record's
// bytes change.
type Value []node

// Kind is Missing for nil.
func (v Value) Kind() Kind {
	if len(v) == 0 {
		return Missing
	}
	return v[0].kind
}

// Name is the name that v has in its object.
func (v Value) Name() string { return v[0].name }

// Text is the content of a String, Bytes or UUID, or the spelling of a Number or Float.
func (v Value) Text() string {
	if len(v) > 0 && v[0].text != "" {
		return v[0].text
	}
	return v.spell()
}

func (v Value) spell() string {
	switch v.Kind() {
	case Number:
		return withPoint(strconv.FormatInt(v[0].n, 10), int(v[0].aux))
	case Float:
		return strconv.FormatFloat(v.Float(), 'g', -1, int(v[0].aux))
	}
	return ""
}

// Bool is the value of a Bool.
func (v Value) Bool() bool { return v[0].n != 0 }

// Float is the value of a Float.
func (v Value) Float() float64 { return math.Float64frombits(uint64(v[0].n)) }

// Small returns a Number as digits / 10^scale, with a scale from 0 to 18. Long and
// unusual numbers have only their Text.
func (v Value) Small() (digits int64, scale int, ok bool) { return v[0].n, int(v[0].aux), v[0].small }

// Days counts from 1970 to a Date.
func (v Value) Days() int64 { return v[0].n }

// Seconds counts from 1970 to a Timestamp, or from midnight to a Time.
func (v Value) Seconds() (sec, nanos int64) { return v[0].n, int64(v[0].aux) }

// UTC is a Date, Time or Timestamp as a time of Go.
func (v Value) UTC() time.Time {
	if v.Kind() == Date {
		return time.Unix(v.Days()*86400, 0).UTC()
	}
	return time.Unix(v.Seconds()).UTC()
}

// Local reports that a Timestamp is in no particular zone.
func (v Value) Local() bool { return v[0].local }

// Untyped reports that v comes from where everything is text, such as a field of CSV
// or a header, so that it may spell a bool or JSON.
func (v Value) Untyped() bool { return len(v) > 0 && v[0].untyped }

// Retyped reports that a String or Bytes was written as the other.
func (v Value) Retyped() bool { return (v.Kind() == String || v.Kind() == Bytes) && v[0].n != 0 }

// Place stands for where a list or object lies and for all names and nesting in it. The
// zero Place says nothing.
type Place struct {
	first *node
	shape int32
}

// Place is equal for two values of a tree only if the members that were taken from the
// earlier one are, as they stand, those of the later one.
func (v Value) Place() Place {
	if v.Kind() < List || v[0].aux == 0 {
		return Place{}
	}
	return Place{&v[0], v[0].aux}
}

// Members yields the elements of a List or the fields of an Object.
func (v Value) Members() iter.Seq[Value] {
	return func(yield func(Value) bool) {
		for i := 1; i < len(v); {
			end := i + 1
			if v[i].kind >= List {
				end = i + int(v[i].n)
			}
			if !yield(v[i:end]) {
				return
			}
			i = end
		}
	}
}

// Field is the last field of that name, if v is an Object.
func (v Value) Field(name string) (found Value) {
	if v.Kind() != Object {
		return nil
	}
	for m := range v.Members() {
		if m.Name() == name {
			found = m
		}
	}
	return found
}

// At follows the steps of a JSON pointer.
func (v Value) At(path []string) Value {
	for _, step := range path {
		if v.Kind() == List {
			v = v.element(step)
		} else {
			v = v.Field(step)
		}
	}
	return v
}

func (v Value) element(index string) Value {
	i, err := strconv.Atoi(index)
	for m := range v.Members() {
		if i == 0 && err == nil {
			return m
		}
		i--
	}
	return nil
}
