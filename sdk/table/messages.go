package table

import (
	"bytes"
	"encoding/binary"
	"io"
	"unsafe"

	"github.com/apache/arrow-go/v18/arrow/ipc"
	"github.com/apache/arrow-go/v18/arrow/memory"
)

// messages reads an IPC stream where it lies; Arrow's own reader copies each body.
type messages struct{ rest []byte }

func (*messages) Retain()  {}
func (*messages) Release() {}

func (m *messages) Message() (*ipc.Message, error) {
	prefix, ok := m.take(8) // a marker, then the length of the metadata
	if !ok {
		return nil, io.ErrUnexpectedEOF
	}
	b, ok := m.take(int64(binary.LittleEndian.Uint32(prefix[4:])))
	if !ok || len(b) == 0 {
		return nil, io.ErrUnexpectedEOF
	}
	meta := memory.NewBufferBytes(b)
	body, ok := m.take(ipc.NewMessage(meta, memory.NewBufferBytes(nil)).BodyLen())
	if !ok {
		return nil, io.ErrUnexpectedEOF
	}
	return ipc.NewMessage(meta, memory.NewBufferBytes(aligned(body))), nil
}

func (m *messages) take(n int64) (b []byte, ok bool) {
	if n < 0 || n > int64(len(m.rest)) {
		return nil, false
	}
	b, m.rest = m.rest[:n:n], m.rest[n:]
	return b, true
}

// aligned copies b unless it can be read as 64-bit numbers in place.
func aligned(b []byte) []byte {
	if uintptr(unsafe.Pointer(unsafe.SliceData(b)))%8 != 0 {
		return bytes.Clone(b)
	}
	return b
}
