package avro

import (
	"encoding/binary"
	"encoding/json"
	"maps"
	"math"
	"slices"
	"strconv"
)

// maxDefaultSteps ends a default that contains itself.
const maxDefaultSteps = 10_000

// encodedDefault is nil if the field has no default that fits its type. Encoding it
// lets a default take the same way as a written value.
func (f field) encodedDefault() []byte {
	e := encoder{out: []byte{}}
	if !f.hasDefault || !e.value(f.schema, f.defaultsTo) {
		return nil
	}
	return e.out
}

// The methods of an encoder report whether a value of JSON fits the schema.
type encoder struct {
	out   []byte
	steps int
}

func (e *encoder) value(s *Schema, v any) bool {
	if e.steps++; e.steps > maxDefaultSteps {
		return false
	}
	if s.kind == kindUnion {
		return e.union(s, v)
	}
	switch v := v.(type) {
	case bool:
		e.out, _ = binary.Append(e.out, binary.LittleEndian, v)
		return s.kind == kindBoolean
	case json.Number:
		return e.number(s, string(v))
	case string:
		return e.text(s, v)
	case []any:
		return s.kind == kindArray && e.block(len(v), func(i int) bool { return e.value(s.items, v[i]) })
	case map[string]any:
		return s.kind == kindRecord && e.record(s, v) || s.kind == kindMap && e.entries(s, v)
	}
	return s.kind == kindNull
}

func (e *encoder) long(n int) { e.out = binary.AppendVarint(e.out, int64(n)) }

func (e *encoder) union(s *Schema, v any) bool {
	start := len(e.out)
	for i, b := range s.branches {
		e.out = e.out[:start]
		if e.long(i); e.value(b, v) {
			return true
		}
	}
	return false
}

func (e *encoder) number(s *Schema, text string) bool {
	switch s.kind {
	case kindFloat:
		f, err := strconv.ParseFloat(text, 32)
		e.out = binary.LittleEndian.AppendUint32(e.out, math.Float32bits(float32(f)))
		return err == nil
	case kindDouble:
		f, err := strconv.ParseFloat(text, 64)
		e.out = binary.LittleEndian.AppendUint64(e.out, math.Float64bits(f))
		return err == nil
	}
	n, err := strconv.ParseInt(text, 10, 64)
	e.out = binary.AppendVarint(e.out, n)
	return err == nil && (s.kind == kindLong || s.kind == kindInt && n == int64(int32(n)))
}

func (e *encoder) text(s *Schema, text string) bool {
	switch s.kind {
	case kindEnum:
		e.long(slices.Index(s.symbols, text))
		return slices.Contains(s.symbols, text)
	case kindBytes, kindFixed:
		return e.codePoints(s, []rune(text))
	case kindFloat, kindDouble:
		return (text == "NaN" || text == "Infinity" || text == "-Infinity") && e.number(s, text)
	}
	e.long(len(text))
	e.out = append(e.out, text...)
	return s.kind == kindString
}

func (e *encoder) codePoints(s *Schema, points []rune) bool {
	if s.kind == kindBytes {
		e.long(len(points))
	}
	for _, p := range points {
		if p > math.MaxUint8 {
			return false
		}
		e.out = append(e.out, byte(p))
	}
	return s.kind == kindBytes || len(points) == s.size
}

func (e *encoder) block(count int, item func(int) bool) bool {
	for i := range count {
		if e.long(1); !item(i) {
			return false
		}
	}
	e.long(0)
	return true
}

func (e *encoder) entries(s *Schema, members map[string]any) bool {
	keys := slices.Sorted(maps.Keys(members))
	return e.block(len(keys), func(i int) bool {
		return e.text(&Schema{kind: kindString}, keys[i]) && e.value(s.items, members[keys[i]])
	})
}

func (e *encoder) record(s *Schema, members map[string]any) bool {
	for _, f := range s.fields {
		v, ok := members[f.name]
		if !ok {
			v = f.defaultsTo
		}
		if !e.value(f.schema, v) {
			return false
		}
	}
	return true
}
