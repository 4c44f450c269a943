package column

import (
	"errors"
	"fmt"
	"math"
	"math/bits"
	"strconv"
	"strings"

	"github.com/apache/arrow-go/v18/arrow/decimal128"

	"github.com/twg-io/twg/host/contract/value"
)

var (
	errRange   = errors.New("is out of range for")
	errRounded = errors.New("would be rounded in")
)

var pow10 = [...]int64{1, 1e1, 1e2, 1e3, 1e4, 1e5, 1e6, 1e7, 1e8, 1e9, 1e10, 1e11, 1e12, 1e13, 1e14, 1e15, 1e16, 1e17, 1e18}

func (b *Buffer) inexact(v value.Value, how error) error {
	return fmt.Errorf("%s %w %s", v.Brief(), how, b.typ)
}

// number returns v as a Number, or nil. Text that is exactly a number is one.
func (b *Buffer) number(v value.Value) value.Value {
	if v.Kind() == value.Number {
		return v
	}
	return b.spelledNumber(v)
}

func (b *Buffer) spelledNumber(v value.Value) value.Value {
	text := word(v)
	if v.Kind() == value.Float {
		if text = v.Text(); v.Float() == math.Trunc(v.Float()) {
			text = strconv.FormatFloat(v.Float(), 'f', 0, 64) // the shortest spelling pads with zeros
		}
	}
	if b.scratch.Reset(); !b.scratch.Number(text) {
		return nil
	}
	return b.scratch.Root()
}

// scaled is number * 10^scale, which must be an integer of at most 38 digits.
func scaled(number value.Value, scale int) (decimal128.Num, error) {
	digits, has, ok := number.Small()
	if shift := scale - has; ok && shift >= 0 && shift < len(pow10) {
		hi, lo := bits.Mul64(uint64(digits), uint64(pow10[shift]))
		return decimal128.New(int64(hi)-digits>>63&pow10[shift], lo), nil
	}
	return scaledText(number.Text(), scale)
}

func scaledText(text string, scale int) (n decimal128.Num, err error) {
	digits, shift := significant(text)
	switch shift += int64(scale); {
	case digits == "":
		return n, nil
	case shift < 0:
		return n, errRounded
	case int64(len(digits))+shift > 38:
		return n, errRange
	}
	for _, c := range []byte(digits) {
		n = n.Mul(decimal128.FromU64(10)).Add(decimal128.FromU64(uint64(c - '0')))
	}
	if n = n.Mul(decimal128.GetScaleMultiplier(int(shift))); text[0] == '-' {
		n = n.Negate()
	}
	return n, nil
}

// significant splits a number's magnitude into digits * 10^exponent, with no zero
// at either end of the digits.
func significant(text string) (digits string, exponent int64) {
	if i := strings.IndexAny(text, "eE"); i >= 0 {
		exponent, _ = strconv.ParseInt(text[i+1:], 10, 48) // saturates
		text = text[:i]
	}
	whole, fraction, _ := strings.Cut(text, ".")
	all := strings.TrimLeft(whole+fraction, "-0")
	digits = strings.TrimRight(all, "0")
	return digits, exponent + int64(len(all)-len(digits)-len(fraction))
}

func (b *Buffer) addInt(v value.Value) error {
	n, scale, ok := v.Small()
	if !ok || scale != 0 {
		var err error
		if n, err = b.integer(v); err != nil {
			return err
		}
	}
	if b.width == 4 && n != int64(int32(n)) {
		return b.inexact(v, errRange)
	}
	b.putInt(n)
	return nil
}

func (b *Buffer) integer(v value.Value) (int64, error) {
	n, err := b.exact(v, 0)
	if err == nil && n.HighBits() != int64(n.LowBits())>>63 {
		err = b.inexact(v, errRange)
	}
	return int64(n.LowBits()), err
}

func (b *Buffer) exact(v value.Value, scale int) (n decimal128.Num, err error) {
	number := b.number(v)
	if number == nil {
		return n, b.misfit(v)
	}
	if n, err = scaled(number, scale); err != nil {
		return n, b.inexact(v, err)
	}
	return n, nil
}

func (b *Buffer) putInt(n int64) {
	if b.width == 4 {
		b.data = native.AppendUint32(b.data, uint32(n))
	} else {
		b.data = native.AppendUint64(b.data, uint64(n))
	}
}

func (b *Buffer) addDecimal(v value.Value) (err error) {
	if b.reading.debezium() {
		if v, err = b.debeziumDecimal(v); err != nil {
			return err
		}
	}
	n, err := b.exact(v, b.typ.Scale)
	if err != nil {
		return err
	}
	if !n.FitsInPrecision(int32(b.typ.Precision)) {
		return b.inexact(v, errRange)
	}
	b.data = native.AppendUint64(native.AppendUint64(b.data, n.LowBits()), uint64(n.HighBits()))
	return nil
}

// debeziumDecimal does not guess, because "1234" is base64 too.
func (b *Buffer) debeziumDecimal(v value.Value) (value.Value, error) {
	name := value.ConnectDecimal
	switch decimals := b.reading.Dialect.Decimals; {
	case v.Kind() == value.Object:
		name = value.VariableScaleDecimal
	case v.Kind() != value.String || decimals == "text":
		return v, nil
	case decimals == "":
		return nil, fmt.Errorf(`%s has no schema: set decimals = "base64" (Debezium's default) or "text"`, v.Brief())
	}
	b.scratch.Reset()
	b.scratch.Copy(v)
	if b.scratch.Connect(name, b.typ.Scale); b.scratch.Root().Kind() != value.Number {
		return nil, fmt.Errorf("expected a decimal in base64, got %s", v.Brief())
	}
	return b.scratch.Root(), nil
}
