package avro

import (
	"encoding/binary"
	"errors"
	"fmt"
	"strings"
)

var errShort = errors.New("the record ends too early for its schema")

// input is what is left of a record. After the first error it yields zeros.
type input struct {
	rest []byte
	err  error
}

func (in *input) fail(err error) {
	if in.rest = nil; in.err == nil {
		in.err = err
	}
}

func (in *input) long() int64 {
	n, size := binary.Varint(in.rest)
	switch {
	case size == 0:
		in.fail(errShort)
	case size < 0:
		in.fail(errors.New("an integer has more than 64 bits"))
	default:
		in.rest = in.rest[size:]
	}
	return n
}

func (in *input) take(n int64) []byte {
	if n < 0 || n > int64(len(in.rest)) {
		in.fail(fmt.Errorf("a value of %d bytes does not fit the %d that are left", n, len(in.rest)))
		return nil
	}
	b := in.rest[:n:n]
	in.rest = in.rest[n:]
	return b
}

func (in *input) bytes() []byte { return in.take(in.long()) }

// littleEndian reads a number of up to eight bytes.
func (in *input) littleEndian(size int64) uint64 {
	var b [8]byte
	copy(b[:], in.take(size))
	return binary.LittleEndian.Uint64(b[:])
}

// index reads a choice among count.
func (in *input) index(what string, count int) (int, bool) {
	i := in.long()
	if i < 0 || i >= int64(count) {
		in.fail(fmt.Errorf("the schema has no %s number %d", what, i))
	}
	return int(i), in.err == nil
}

// inField names the fields around a fault, the innermost few if there are many.
func inField(name string, err error) error {
	if strings.Count(err.Error(), ": ") >= 4 {
		return err
	}
	return fmt.Errorf("field %q: %w", name, err)
}
