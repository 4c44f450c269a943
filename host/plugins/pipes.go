package plugins

import (
	"bufio"
	"cmp"
	"io"
	"os"
	"strings"
	"sync"
)

// firstLine captures a process's first line of output, which should be the
// handshake.
type firstLine struct {
	*os.File
	mu   sync.Mutex
	line []byte
	full bool
}

func newFirstLine(f *os.File) *firstLine { return &firstLine{File: f} }

// Read discards what follows that line. go-plugin would stop reading at a long one,
// and the process would block in its next write.
func (f *firstLine) Read(p []byte) (int, error) {
	if f.full { // only Read sets it
		_, err := io.Copy(io.Discard, f.File)
		return 0, cmp.Or(err, io.EOF)
	}
	n, err := f.File.Read(p)
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, b := range p[:n] {
		if f.full = f.full || b == '\n' || len(f.line) >= bufio.MaxScanTokenSize; f.full {
			break
		}
		f.line = append(f.line, b)
	}
	return n, err
}

// text returns the line so far, and whether it has ended.
func (f *firstLine) text() (line string, whole bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	return strings.TrimSpace(string(f.line)), f.full
}

// eofReader signals when its file has been read to the end.
type eofReader struct {
	*os.File
	once sync.Once
	eof  chan struct{}
}

func newEOFReader(f *os.File) *eofReader { return &eofReader{File: f, eof: make(chan struct{})} }

func (r *eofReader) Read(p []byte) (int, error) {
	n, err := r.File.Read(p)
	if err != nil {
		r.once.Do(func() { close(r.eof) })
	}
	return n, err
}
