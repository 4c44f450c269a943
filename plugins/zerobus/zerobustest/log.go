package zerobustest

import (
	"encoding/binary"
	"hash/crc32"
	"io"
	"net/url"
	"os"
	"path/filepath"
	"sync"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/twg-io/twg/plugins/zerobus/zerobuspb"
)

// Entry is one stored message. In a log it is its length and CRC, then the descriptor
// and the records, each after its own length.
type Entry struct {
	Descriptor []byte // empty for JSON
	Records    [][]byte
	// End is the size of the log with this entry.
	End int64
}

const entryHead = 8

// Rows decodes the records.
func (e Entry) Rows() ([]Row, error) {
	d, err := newDecoder(e.Descriptor)
	if err != nil {
		return nil, err
	}
	return d.rows(e.Records)
}

type tableLog struct {
	mu   sync.Mutex
	file *os.File
	end  int64
	buf  []byte
}

// LogPath is the file of a table's log.
func LogPath(dir, name string) string { return filepath.Join(dir, url.PathEscape(name)+".log") }

// openLog drops an entry that a crash has torn.
func openLog(dir, name string) (*tableLog, error) {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return nil, err
	}
	f, err := os.OpenFile(LogPath(dir, name), os.O_CREATE|os.O_WRONLY, 0o644)
	if err != nil {
		return nil, err
	}
	l := &tableLog{file: f}
	if l.end, err = ReadLog(dir, name, 0, func(Entry) error { return nil }); err == nil {
		err = f.Truncate(l.end)
	}
	if err != nil {
		f.Close()
	}
	return l, err
}

func (l *tableLog) append(e Entry) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.buf = e.encode(l.buf)
	if _, err := l.file.WriteAt(l.buf, l.end); err != nil {
		return err
	}
	l.end += int64(len(l.buf))
	return l.file.Sync()
}

func (e Entry) encode(buf []byte) []byte {
	buf = protowire.AppendBytes(append(buf[:0], make([]byte, entryHead)...), e.Descriptor)
	for _, r := range e.Records {
		buf = protowire.AppendBytes(buf, r)
	}
	binary.BigEndian.PutUint32(buf, uint32(len(buf)-entryHead))
	binary.BigEndian.PutUint32(buf[4:], crc32.ChecksumIEEE(buf[entryHead:]))
	return buf
}

// ReadLog calls f for each whole entry of a table from a byte on, and returns where
// to go on. It works with or without a running server.
func ReadLog(dir, name string, from int64, f func(Entry) error) (next int64, _ error) {
	file, err := os.Open(LogPath(dir, name))
	if err != nil {
		return from, err
	}
	defer file.Close()
	for {
		body, err := readEntry(file, from)
		if err != nil {
			return from, withoutEOF(err)
		}
		e := decodeEntry(body)
		e.End = from + int64(entryHead+len(body))
		if err := f(e); err != nil {
			return from, err
		}
		from = e.End
	}
}

// readEntry takes a torn entry for the end.
func readEntry(file *os.File, at int64) ([]byte, error) {
	var head [entryHead]byte
	if _, err := file.ReadAt(head[:], at); err != nil {
		return nil, err
	}
	body := make([]byte, min(binary.BigEndian.Uint32(head[:]), 8*zerobuspb.MaxMessageBytes))
	_, err := file.ReadAt(body, at+entryHead)
	if err == nil && (len(body) == 0 || crc32.ChecksumIEEE(body) != binary.BigEndian.Uint32(head[4:])) {
		err = io.EOF
	}
	return body, err
}

func decodeEntry(body []byte) (e Entry) {
	var n int
	for e.Descriptor, n = protowire.ConsumeBytes(body); n > 0 && n < len(body); {
		var record []byte
		body = body[n:]
		record, n = protowire.ConsumeBytes(body)
		e.Records = append(e.Records, record)
	}
	return e
}
