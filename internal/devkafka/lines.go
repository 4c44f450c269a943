package devkafka

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"os"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// eachLine calls f for each line that is not blank. A byte order mark says how
// the file is written.
func eachLine(file string, f func(number int, line []byte) error) error {
	in, err := os.Open(file)
	if err != nil {
		return fmt.Errorf("load: %w", err)
	}
	defer in.Close()
	text := bufio.NewReaderSize(transform.NewReader(in, unicode.BOMOverride(transform.Nop)), 64<<10)
	head, _ := text.Peek(text.Size()) // an error comes again
	split, err := splitterFor(head)
	if err != nil {
		return fmt.Errorf("load %s: %w", file, err)
	}
	lines := bufio.NewScanner(text)
	lines.Split(split)
	lines.Buffer(make([]byte, 64<<10), maxLine)
	number := 0
	for lines.Scan() {
		number++
		line := bytes.TrimSuffix(lines.Bytes(), []byte("\r"))
		if len(bytes.TrimSpace(line)) == 0 {
			continue
		}
		if err := f(number, line); err != nil {
			return err
		}
	}
	if err := lines.Err(); err != nil {
		return fmt.Errorf("load line %d of %s: %w", number+1, file, err)
	}
	return nil
}

// packed are the first bytes of files that hold no lines.
var packed = map[string]string{"\x1f\x8b\x08": "gzip", "\x28\xb5\x2f\xfd": "zstd", "\xfd7zXZ": "xz", "BZh91AY": "bzip2", "PK\x03\x04": "zip"}

// splitterFor chooses by a file's beginning what ends its lines.
func splitterFor(head []byte) (bufio.SplitFunc, error) {
	for magic, name := range packed {
		if bytes.HasPrefix(head, []byte(magic)) {
			return nil, fmt.Errorf("it is packed with %s; unpack it first", name)
		}
	}
	switch {
	case len(head) >= 4 && (head[0]|head[2] == 0) != (head[1]|head[3] == 0):
		return nil, errors.New("it looks like UTF-16 without a byte order mark; save it as UTF-8")
	case !bytes.Contains(head, []byte("\n")) && bytes.Contains(head, []byte("\r")):
		return scanOldMacLines, nil
	}
	return bufio.ScanLines, nil
}

// scanOldMacLines lets a carriage return end a line too.
func scanOldMacLines(data []byte, atEOF bool) (int, []byte, error) {
	if i := bytes.IndexAny(data, "\r\n"); i >= 0 {
		return i + 1, data[:i], nil
	}
	return bufio.ScanLines(data, atEOF)
}
