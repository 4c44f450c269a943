package column

import (
	"math"
	"strconv"
	"strings"

	"github.com/twg-io/twg/host/contract/value"
)

func (b *Buffer) addFloat(v value.Value) error {
	f, err := b.float(v)
	if b.width == 4 {
		b.putInt(int64(math.Float32bits(float32(f))))
	} else {
		b.putInt(int64(math.Float64bits(f)))
	}
	return err
}

func (b *Buffer) float(v value.Value) (float64, error) {
	if digits, scale, ok := v.Small(); ok && b.width == 8 && !b.reading.Exact && digits < 1<<53 && digits > -1<<53 {
		return float64(digits) / float64(pow10[scale]), nil // both are exact, so the quotient is the nearest
	}
	if f := v.Float(); v.Kind() == value.Float && (b.width == 8 || float64(float32(f)) == f || math.IsNaN(f)) {
		return f, nil
	}
	if v.Kind() == value.Float {
		return b.nearest(v, v.Text())
	}
	if number := b.number(v); number != nil {
		return b.nearest(v, withoutZeroFraction(number.Text()))
	}
	if spells(v, "nan", "inf", "+inf", "-inf", "infinity", "+infinity", "-infinity") {
		return strconv.ParseFloat(word(v), 64)
	}
	return 0, b.misfit(v)
}

// nearest rounds a fraction, as every float must, but never an integer, and nothing
// to zero or infinity.
func (b *Buffer) nearest(v value.Value, text string) (float64, error) {
	size := 8 * b.width
	f, err := strconv.ParseFloat(text, size)
	if err != nil || f == 0 && !isZero(text) {
		return 0, b.inexact(v, errRange)
	}
	if math.Abs(f) >= 1<<24 && !strings.ContainsAny(text, ".eE") &&
		text != strconv.FormatFloat(f, 'f', -1, size) && text != strconv.FormatFloat(f, 'f', 0, size) {
		return 0, b.inexact(v, errRounded)
	}
	if b.reading.Exact && strings.ContainsAny(text, ".eE") && !sameDigits(text, strconv.FormatFloat(f, 'e', -1, size)) {
		return 0, b.inexact(v, errRounded)
	}
	return f, nil
}

func sameDigits(a, b string) bool {
	a, _ = significant(a)
	b, _ = significant(b)
	return a == b
}

func withoutZeroFraction(number string) string {
	if whole, fraction, _ := strings.Cut(number, "."); strings.Trim(fraction, "0") == "" {
		return whole
	}
	return number
}

func isZero(number string) bool {
	digits, _ := significant(number)
	return digits == ""
}
