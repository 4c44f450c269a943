package encode

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/go-json-experiment/json/jsontext"

	"github.com/twg-io/twg/plugins/zerobus/delta"
)

// Checker holds JSON values that are sent as they are against a table's columns. It
// leaves members without a column to the service. It is for one goroutine.
type Checker struct{ in jsontext.Decoder }

// Check returns why a table cannot hold value.
func (c *Checker) Check(columns []delta.Column, value []byte) error {
	if c.in.Reset(bytes.NewBuffer(value)); c.in.PeekKind() != '{' {
		return errors.New("the value is not a JSON object")
	}
	err := c.object(columns)
	if misfit, ok := errors.AsType[*Misfit](err); ok {
		return misfit
	}
	if err != nil || len(bytes.Trim(value[c.in.InputOffset():], " \t\r\n")) > 0 {
		return fmt.Errorf("the value is not valid JSON after byte %d", c.in.InputOffset())
	}
	return nil
}

// each calls f until the object or array that begins here is over.
func (c *Checker) each(f func() error) error {
	_, err := c.in.ReadToken()
	for err == nil && c.in.PeekKind() != '}' && c.in.PeekKind() != ']' {
		err = f()
	}
	if err == nil {
		_, err = c.in.ReadToken()
	}
	return err
}

func (c *Checker) object(columns []delta.Column) error {
	filled := make([]bool, len(columns))
	if err := c.each(func() error { return c.member(columns, filled) }); err != nil {
		return err
	}
	for i := range columns {
		if columns[i].NotNull && !filled[i] {
			return &Misfit{columns[i].Name, lacksValue}
		}
	}
	return nil
}

func (c *Checker) member(columns []delta.Column, filled []bool) error {
	name, err := c.in.ReadToken()
	if err != nil {
		return err
	}
	i := delta.Find(columns, name.String())
	if i < 0 {
		return c.in.SkipValue()
	}
	filled[i] = c.in.PeekKind() != 'n'
	return c.value(columns[i].Name, &columns[i].Type)
}

func (c *Checker) value(name string, t *delta.Type) error {
	switch next := c.in.PeekKind(); {
	case next == '{' && t.Kind == delta.Struct:
		return c.object(t.Fields)
	case next == '{' && t.Kind == delta.Map:
		return c.each(func() error { return cmp.Or(c.in.SkipValue(), c.value(name, t.Elem)) })
	case next == '[' && t.Kind == delta.Array:
		return c.each(func() error { return c.value(name, t.Elem) })
	}
	v, err := c.in.ReadValue()
	if err != nil || v.Kind() == 'n' {
		return err
	}
	if want, ok := takes(t, v); !ok {
		return &Misfit{name, fmt.Sprintf("needs %s for %s", want, t)}
	}
	return nil
}

func takes(t *delta.Type, v jsontext.Value) (want string, ok bool) {
	switch t.Kind {
	case delta.Boolean:
		return "true or false", v.Kind() == 't' || v.Kind() == 'f'
	case delta.Float, delta.Double:
		return "a number", v.Kind() == '0'
	case delta.Decimal, delta.Variant, delta.Binary:
		text, err := jsontext.AppendUnquote(nil, v)
		want, ok = takesText(t, text)
		return want, ok && err == nil
	case delta.String:
		return "a string", v.Kind() == '"'
	case delta.Struct, delta.Map:
		return "an object", false
	case delta.Array:
		return "an array", false
	}
	_, err := strconv.ParseInt(string(v), 10, t.Kind.Bits())
	return "a whole number in range", err == nil || t.Kind.Bits() == 0
}

// takesText leaves doubtful cases, such as padding and rounding, to the service.
func takesText(t *delta.Type, text []byte) (want string, ok bool) {
	switch t.Kind {
	case delta.Binary:
		return "a base64 string", !slices.ContainsFunc(text, outsideBase64)
	case delta.Variant:
		return "a string of JSON text", json.Valid(text)
	}
	limit := math.Pow10(t.Precision-t.Scale) * (1 + 1e-15) // floats round
	n, err := strconv.ParseFloat(string(bytes.TrimSpace(text)), 64)
	return "a string with a number in range", err == nil && math.Abs(n) <= limit
}

func outsideBase64(c byte) bool {
	alphanumeric := 'a' <= c && c <= 'z' || 'A' <= c && c <= 'Z' || '0' <= c && c <= '9'
	return !alphanumeric && strings.IndexByte("+/-_=\r\n", c) < 0
}
