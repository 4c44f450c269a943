package ledger

import (
	"encoding/binary"
	"hash/crc32"
	"slices"

	"github.com/twg-io/twg/sdk"
)

// A value is the format's number, its fields, and the CRC-32C of both. Numbers
// are varints; texts and lists begin with their length.
const format = 1

var (
	castagnoli = crc32.MakeTable(crc32.Castagnoli)
	errDamaged = sdk.Errorf(sdk.KindFatal, "", "it is damaged, or was changed by hand: restore the target from a backup")
)

// coder appends fields to buf, or reads them from it.
type coder struct {
	buf     []byte
	reading bool
	short   bool // buf ended within a field
}

func encode[T any](v *T, code func(*coder, *T)) []byte {
	c := &coder{buf: []byte{format}}
	code(c, v)
	return binary.BigEndian.AppendUint32(c.buf, crc32.Checksum(c.buf, castagnoli))
}

func decode[T any](value []byte, v *T, code func(*coder, *T)) error {
	end := len(value) - crc32.Size
	if end < 1 || binary.BigEndian.Uint32(value[end:]) != crc32.Checksum(value[:end], castagnoli) {
		return errDamaged
	}
	if value[0] != format {
		return sdk.Errorf(sdk.KindFatal, "", "it has format %d and this plugin reads %d: use the version that wrote it, or a newer one", value[0], format)
	}
	c := &coder{buf: value[1:end], reading: true}
	if code(c, v); c.short || len(c.buf) > 0 {
		return errDamaged
	}
	return nil
}

func number[T ~int | ~int32 | ~int64 | ~uint8 | ~uint64](c *coder, v *T) {
	if !c.reading {
		c.buf = binary.AppendVarint(c.buf, int64(*v))
		return
	}
	n, size := binary.Varint(c.buf)
	*v, c.buf, c.short = T(n), c.buf[max(size, 0):], c.short || size <= 0
}

// length never returns more than there are bytes left to read.
func (c *coder) length(n int) int {
	if number(c, &n); c.reading && (n < 0 || n > len(c.buf)) {
		c.short = true
		return 0
	}
	return n
}

func text[T string | []byte](c *coder, v *T) {
	if n := c.length(len(*v)); c.reading {
		*v, c.buf = T(slices.Clone(c.buf[:n])), c.buf[n:]
	} else {
		c.buf = append(c.buf, *v...)
	}
}

func list[T any](c *coder, v *[]T, code func(*coder, *T)) {
	if n := c.length(len(*v)); c.reading {
		*v = make([]T, n)
	}
	for i := range *v {
		code(c, &(*v)[i])
	}
}
