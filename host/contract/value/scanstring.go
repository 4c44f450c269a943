package value

import (
	"encoding/binary"
	"errors"
	"math/bits"
	"strings"
	"unicode/utf8"

	"github.com/go-json-experiment/json/jsontext"
)

const lowBits, highBits = 0x0101010101010101, 0x8080808080808080

var errEscape = errors.New("not JSON: a string has an invalid escape or half of a surrogate pair")

// special sets the high bit of the first byte of w that is a quote, a backslash or
// a control character. Flipping bit 1 puts the quote next to the control characters.
func special(w uint64) uint64 {
	return ((w ^ lowBits*2 - lowBits*0x21) | (w ^ lowBits*'\\' - lowBits)) &^ w & highBits
}

// quoted reads a string from after its opening quote, plain ASCII eight bytes at a time.
func (sc *scanner) quoted(s string, start int) (string, int) {
	b, i := sc.b, start
	for ; i+8 <= len(b); i += 8 {
		w := binary.LittleEndian.Uint64(b[i : i+8 : i+8])
		if found := special(w) | w&highBits; found != 0 {
			if i += bits.TrailingZeros64(found) >> 3; s[i] == '"' {
				return s[start:i], i + 1
			}
			break
		}
		if i-start == 32 {
			return sc.long(s, start, i)
		}
	}
	return sc.unusual(s, start, i)
}

// long reads the rest of a string for which vector instructions pay.
func (sc *scanner) long(s string, start, plain int) (string, int) {
	end := plain + strings.IndexByte(s[plain:], '"')
	if end > plain && strings.IndexByte(s[plain:end], '\\') < 0 && printableASCII(sc.b[start:end]) {
		return s[start:end], end + 1
	}
	return sc.unusual(s, start, plain)
}

// printableASCII needs at least 32 bytes.
func printableASCII(b []byte) bool {
	const spaces = lowBits * ' '
	var bad uint64
	for i := 0; i < len(b); i += 32 {
		block, le := (*[32]byte)(b[min(i, len(b)-32):]), binary.LittleEndian
		w, x, y, z := le.Uint64(block[:]), le.Uint64(block[8:]), le.Uint64(block[16:]), le.Uint64(block[24:])
		bad |= w | x | y | z | (w - spaces) | (x - spaces) | (y - spaces) | (z - spaces)
	}
	return bad&highBits == 0
}

// unusual reads the rest of a string that is plain ASCII up to plain.
func (sc *scanner) unusual(s string, start, plain int) (string, int) {
	end, escaped := closingQuote(sc.b, plain)
	switch {
	case end < 0:
		return "", end
	case !utf8.ValidString(s[plain:end]):
		return "", sc.fail(plain, errEncoding)
	case !escaped:
		return s[start:end], end + 1
	}
	at := len(sc.arena)
	var err error
	if sc.arena, err = jsontext.AppendUnquote(sc.arena, sc.b[start-1:end+1]); err != nil {
		return "", sc.fail(plain, errEscape)
	}
	return view(sc.arena[at:]), end + 1
}

func closingQuote(b []byte, i int) (end int, escaped bool) {
	for i < len(b) {
		switch c := b[i]; {
		case c == '"':
			return i, escaped
		case c == '\\':
			i, escaped = i+2, true
		case c < ' ':
			return ^i, false
		case i+8 <= len(b):
			i += bits.TrailingZeros64(special(binary.LittleEndian.Uint64(b[i:]))) >> 3
		default:
			i++
		}
	}
	return ^len(b), false
}
