package source

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/twg-io/twg/plugins/file-source/content"
	"github.com/twg-io/twg/sdk"
)

// maxHead bounds the part of the first lines that identifies a file.
const maxHead = 4 << 10

// seen is what the file system says about a file without reading it.
type seen struct {
	device, inode uint64
	// access changes with chmod and chown, which can make a file readable.
	access [3]uint32
	size   int64
	mtime  time.Time
}

// sameAs reports whether nothing has changed.
func (s seen) sameAs(o seen) bool {
	return s.inode == o.inode && s.size == o.size && s.access == o.access && s.mtime.Equal(o.mtime)
}

// incarnationOf says which file this is: the same after a restart of anything
// and after lines were added, another one after it was replaced, or cut and
// begun anew. It is made of the inode, the time when the file was made (where
// the file system tells it) and a hash of the first lines.
//
// The device is not part of it: its number can be another one after a reboot,
// and two files at one path do not differ in it alone. Empty: the file does not
// have its first lines yet; complete says that it will not get more.
func (l *layout) incarnationOf(in *content.Reader, name string, complete bool) (string, error) {
	head, whole, err := readHead(in, l.headLines())
	if cut := errors.Is(err, content.ErrCut); err != nil && !cut || cut && complete && len(head) == 0 {
		return "", err
	}
	if !whole && !(complete && len(head) > 0) {
		return "", nil
	}
	own, err := l.set.originOf(in.File(), name)
	if err != nil {
		return "", err
	}
	return own.incarnation(hashOf(head)), nil
}

// origin is a file's inode and when it was made, in nanoseconds; 0 where the file
// system does not tell.
type origin struct {
	inode uint64
	born  int64
}

func originAt(path string) (origin, error) {
	f, err := content.OpenFile(path)
	if err != nil {
		return origin{}, err
	}
	defer f.Close()
	return originOf(f)
}

func (o origin) incarnation(head string) string {
	return fmt.Sprintf("%x-%x-%s", o.inode, o.born, head)
}

// headOf is the hash of a stream's first lines.
func headOf(s sdk.Stream) string { return s.Incarnation[strings.LastIndex(s.Incarnation, "-")+1:] }

// sameOrigin reports whether two streams are contents of one file.
func sameOrigin(a, b sdk.Stream) bool {
	return strings.TrimSuffix(a.Incarnation, headOf(a)) == strings.TrimSuffix(b.Incarnation, headOf(b))
}

func hashOf(head []byte) string {
	sum := sha256.Sum256(head)
	return fmt.Sprintf("%x", sum[:8])
}

// readHead returns the first lines, or maxHead bytes of them. whole is false
// if the content ends before; an error beside it may be that it breaks off.
func readHead(in io.Reader, lines int) (head []byte, whole bool, err error) {
	head = make([]byte, 0, maxHead)
	for len(head) < maxHead {
		n, err := in.Read(head[len(head):min(len(head)+512, maxHead)])
		head = head[:len(head)+n]
		if end := endOfLine(head, lines); end > 0 {
			return head[:end], true, nil
		}
		if err == io.EOF {
			return head, false, nil
		}
		if err != nil {
			return head, false, err
		}
	}
	return head, true, nil
}

// headAt is readHead for a file that is expanded as its name says.
func headAt(path string, lines int) ([]byte, error) {
	in, err := content.Open(path, path)
	if err != nil {
		return nil, err
	}
	defer in.Close()
	head, _, err := readHead(in, lines)
	return head, err
}

// endOfLine is where the n'th line ends; 0: it does not.
func endOfLine(b []byte, n int) int {
	end := 0
	for range n {
		i := bytes.IndexByte(b[end:], '\n')
		if i < 0 {
			return 0
		}
		end += i + 1
	}
	return end
}
