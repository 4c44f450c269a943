package source

import (
	"fmt"
	"io/fs"
	"os"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/twg-io/twg/sdk"
)

// steps are where the file system can fail: how many opens succeed before.
var steps = map[string]int32{"list": -1, "identify": 0, "read": 1}

// openFailing opens a source of one file, with a step that fails until mend is called.
func openFailing(h *host, dir, step string, code syscall.Errno, settings string) (mend func()) {
	why, opens := because(code), new(atomic.Int32)
	if step == "list" {
		h.readDir = refuse(dir, why)
	}
	h.tune = func(s *Source) {
		s.openFile = func(path string) (*os.File, error) {
			if opens.Add(1) > steps[step] && why.Load() != nil {
				return nil, &fs.PathError{Op: "open", Path: path, Err: code}
			}
			return os.Open(path)
		}
	}
	put(h.t, dir, "a.log", "one\n")
	h.open(dir, logs+settings)
	return func() { why.Store(nil) }
}

func TestPassingErrors(t *testing.T) {
	for _, p := range passingErrors {
		for _, code := range p.codes {
			for step := range steps {
				name := step + " " + unix.ErrnoName(code)
				scene(t, name+" passes", func(t *testing.T, h *host, dir string) {
					mend := openFailing(h, dir, step, code, `,"follow":false`)
					elapse(p.patience - time.Second)
					mend()
					h.has("one")
				})
				scene(t, name+" lasts", func(t *testing.T, h *host, dir string) {
					openFailing(h, dir, step, code, "")
					elapse(p.patience)
					if err := h.failure(); err == nil || (sdk.KindOf(err) == sdk.KindRetryable) != (p.then == reopen) || strings.Count(h.said(), "WARN") != 1 {
						t.Errorf("%s: %v\n%s", sdk.KindOf(err), err, h.said())
					}
				})
			}
		}
	}
}

func TestLastingErrors(t *testing.T) {
	for step := range steps {
		for _, code := range []syscall.Errno{syscall.ENOTDIR, syscall.ELOOP, syscall.ENAMETOOLONG, syscall.EINVAL} {
			scene(t, step+" "+unix.ErrnoName(code), func(t *testing.T, h *host, dir string) {
				openFailing(h, dir, step, code, "")
				h.haltsWith(dir, code.Error())
			})
		}
	}
}

func TestUnreadableFileIsSkipped(t *testing.T) {
	scene(t, "and the run ends", func(t *testing.T, h *host, dir string) {
		openFailing(h, dir, "identify", syscall.EACCES, `,"on_bad_file":"skip","follow":false`)
		h.until("the end", h.caughtUp)
	})
	scene(t, "until chmod", func(t *testing.T, h *host, dir string) {
		mend := openFailing(h, dir, "identify", syscall.EACCES, `,"on_bad_file":"skip"`)
		h.awaitLog("left out")
		mend()
		must(t, os.Chmod(dir+"/a.log", 0o666))
		h.has("one")
	})
}

func TestPassingErrorsAreDocumented(t *testing.T) {
	page, err := os.ReadFile("../../../docs/plugins/file-source.md")
	must(t, err)
	for _, p := range passingErrors {
		var names []string
		for _, code := range p.codes {
			names = append(names, unix.ErrnoName(code))
		}
		if row := fmt.Sprintf("| %s | %s | %.0f s | %s |", strings.Join(names, ", "), p.meaning, p.patience.Seconds(), p.then); !strings.Contains(string(page), row) {
			t.Errorf("the page lacks the row\n%s", row)
		}
	}
}
