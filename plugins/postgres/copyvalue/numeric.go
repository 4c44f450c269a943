package copyvalue

import (
	"bytes"
	"math"

	"github.com/apache/arrow-go/v18/arrow"
)

// A numeric is four 16-bit words (number of groups, weight of the first, sign,
// digits shown after the point) and then groups of four decimal digits.
const negative = 0x4000

var notFinite = map[string]uint64{"NaN": 0xC000, "+Inf": 0xD000, "-Inf": 0xF000}

// toNumeric checks the scale, to which the server would round. The server itself
// refuses what exceeds the precision.
func toNumeric(to Type) Encoder {
	scale := to.scale()
	return func(dst []byte, a arrow.Array, i int) ([]byte, error) {
		var buf [48]byte
		digits := appendDigits(buf[:0], a, i)
		if digits[len(digits)-1] > '9' {
			return be.AppendUint64(dst, notFinite[string(digits)]<<16), nil
		}
		digits, minus := bytes.CutPrefix(digits, []byte("-"))
		whole, fraction, _ := bytes.Cut(digits, []byte("."))
		needed := neededScale(whole, fraction)
		if needed > scale {
			return nil, misfit("a scale of %d would round it", scale)
		}
		return appendNumeric(dst, minus && needed != anyScale, whole, fraction), nil
	}
}

// scale is a signed number in the modifier's lowest 11 bits.
func (t Type) scale() int {
	if t.Modifier < modifierBase {
		return math.MaxInt
	}
	return int((t.Modifier - modifierBase) << 21 >> 21)
}

// anyScale is what zero needs.
const anyScale = math.MinInt

func neededScale(whole, fraction []byte) int {
	if n := len(bytes.TrimRight(fraction, "0")); n > 0 {
		return n
	}
	if n := len(bytes.TrimRight(whole, "0")); n > 0 {
		return n - len(whole)
	}
	return anyScale
}

func appendNumeric(dst []byte, minus bool, whole, fraction []byte) []byte {
	before, after, sign := (len(whole)+3)/4, (len(fraction)+3)/4, 0
	if minus {
		sign = negative
	}
	for _, word := range [...]int{before + after, before - 1, sign, len(fraction)} {
		dst = be.AppendUint16(dst, uint16(word))
	}
	return appendGroups(appendGroups(dst, whole, len(whole)-4*before), fraction, 0)
}

// appendGroups begins at index from, and reads zeros outside of digits.
func appendGroups(dst, digits []byte, from int) []byte {
	for ; from < len(digits); from += 4 {
		var group uint16
		for k := from; k < from+4; k++ {
			group *= 10
			if k >= 0 && k < len(digits) {
				group += uint16(digits[k] - '0')
			}
		}
		dst = be.AppendUint16(dst, group)
	}
	return dst
}
