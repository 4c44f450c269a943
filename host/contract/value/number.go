package value

import (
	"errors"
	"math/big"
	"strconv"
	"strings"
)

const (
	smallDigits = 18
	// maxDecimalBytes bounds the quadratic work of spelling a decimal.
	maxDecimalBytes = 1024
	maxPadding      = 100
)

var errLongDecimal = errors.New("the record has a decimal of more than 1024 bytes")

// Decimal adds unscaled / 10^scale, where unscaled is big-endian two's complement.
func (t *Tree) Decimal(unscaled []byte, scale int) {
	switch {
	case len(unscaled) > maxDecimalBytes:
		t.err = errLongDecimal
		t.Null()
	case len(unscaled) <= 8 && scale >= 0 && scale <= smallDigits:
		t.add(node{kind: Number, n: signed(unscaled), aux: int32(scale), small: true})
	default:
		t.add(node{kind: Number, text: withPoint(bigSigned(unscaled).String(), scale)})
	}
}

func signed(b []byte) (n int64) {
	if len(b) > 0 && b[0] >= 0x80 {
		n = -1
	}
	for _, c := range b {
		n = n<<8 | int64(c)
	}
	return n
}

func bigSigned(b []byte) *big.Int {
	n := new(big.Int).SetBytes(b)
	if len(b) > 0 && b[0] >= 0x80 {
		n.Sub(n, new(big.Int).Lsh(big.NewInt(1), uint(8*len(b))))
	}
	return n
}

// withPoint spells integer / 10^scale.
func withPoint(integer string, scale int) string {
	switch {
	case scale == 0:
		return integer
	case scale < 0 || scale > maxPadding:
		return integer + "e" + strconv.Itoa(-scale)
	case integer[0] == '-':
		return "-" + withPoint(integer[1:], scale)
	}
	integer = strings.Repeat("0", max(0, scale+1-len(integer))) + integer
	return integer[:len(integer)-scale] + "." + integer[len(integer)-scale:]
}

// Number adds text that is exactly a number of JSON, and reports whether it is one.
func (t *Tree) Number(text string) bool {
	var n node
	if text == "" || scanNumber(&n, text, 0) != len(text) {
		return false
	}
	t.add(n)
	return true
}

// scanNumber reads the number at s[start] into n, and returns as the scanner does.
func scanNumber(n *node, s string, start int) int {
	first := start
	if s[first] == '-' {
		first++
	}
	i, digits := scanDigits(s, first, 0)
	if i == first || s[first] == '0' && i > first+1 {
		return ^first
	}
	if i < len(s) && s[i] == '.' {
		fraction := i + 1
		if i, digits = scanDigits(s, fraction, digits); i == fraction {
			return ^i
		}
		n.aux = int32(i - fraction)
	}
	n.kind, n.n, n.small = Number, digits, i-first <= smallDigits
	if first > start {
		n.n, n.small = -digits, n.small && digits != 0 // an int64 has no -0
	}
	if i < len(s) && s[i]|0x20 == 'e' {
		if i, n.small = scanExponent(s, i+1), false; i < 0 {
			return i
		}
	}
	n.text = s[start:i]
	return i
}

func scanDigits(s string, i int, n int64) (int, int64) {
	for ; uint(i) < uint(len(s)) && s[i]-'0' <= 9; i++ {
		n = n*10 + int64(s[i]-'0')
	}
	return i, n
}

func scanExponent(s string, i int) int {
	if i < len(s) && (s[i] == '+' || s[i] == '-') {
		i++
	}
	if end, _ := scanDigits(s, i, 0); end > i {
		return end
	}
	return ^i
}
