package source

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twg-io/twg/sdk"
)

// scene runs a test with a clock of its own, so that no look of the source falls
// between two of its steps unless it lets time pass.
func scene(t *testing.T, name string, play func(t *testing.T, h *host, dir string)) {
	t.Run(name, func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) { play(t, newHost(t), t.TempDir()) })
	})
}

const logs = `,"pattern":"*.log","poll_interval":"1s","quiet_after":"10s"`

func elapse(d time.Duration) {
	time.Sleep(d)
	synctest.Wait()
}

// has lets a few looks pass, and compares all values in the sink, in any order.
func (h *host) has(want ...string) {
	h.t.Helper()
	elapse(3 * time.Second)
	h.mu.Lock()
	defer h.mu.Unlock()
	var got []string
	for _, k := range h.store {
		for _, r := range k.rows {
			got = append(got, string(r.Value))
		}
	}
	slices.Sort(got)
	if want = slices.Sorted(slices.Values(want)); !slices.Equal(got, want) || h.failed != nil {
		h.t.Fatalf("the sink has %.40q, want %.40q; failed: %v\n%s", got, want, h.failed, h.log.String())
	}
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// openBelow counts this process's open files below a directory.
func openBelow(dir string) (n int) {
	fds, _ := filepath.Glob("/proc/self/fd/*")
	for _, fd := range fds {
		if target, _ := os.Readlink(fd); strings.HasPrefix(target, dir+"/") {
			n++
		}
	}
	return n
}

func TestRotatedFileIsReadToItsEnd(t *testing.T) {
	for how, rotate := range map[string]func(path string) error{
		"renamed":           func(path string) error { return os.Rename(path, path+".1") },
		"moved elsewhere":   func(path string) error { return os.Rename(path, filepath.Dir(path)+".old") },
		"deleted":           os.Remove,
		"directory deleted": func(path string) error { return os.RemoveAll(filepath.Dir(path)) },
	} {
		for _, watched := range []string{"pod", "links"} {
			for _, first := range []string{"", "one\n"} {
				scene(t, how+" in "+watched+" after "+first, func(t *testing.T, h *host, dir string) {
					path := put(t, dir, "pod/0.log", first)
					must(t, os.Mkdir(dir+"/links", 0o755))
					must(t, os.Symlink(path, dir+"/links/0.log"))
					app, err := os.OpenFile(path, os.O_APPEND|os.O_WRONLY, 0)
					must(t, err)
					h.open(filepath.Join(dir, watched), logs).has(strings.Fields(first)...)
					add(t, path, "last\n")
					must(t, rotate(path))
					put(t, dir, "pod/0.log", "new\n")
					h.has(strings.Fields(first + "last new")...)
					_, err = app.WriteString("late\nunended")
					must(t, err)
					app.Close()
					elapse(15 * time.Second)
					h.has(strings.Fields(first + "last new late unended")...)
					if open := openBelow(dir); open != 1 || len(h.runs) != 1 {
						t.Errorf("%d files are open, and %d streams", open, len(h.runs))
					}
				})
			}
		}
	}
}

func TestDeletedFileIsKeptUntilDurable(t *testing.T) {
	scene(t, "the host asks again", func(t *testing.T, h *host, dir string) {
		put(t, dir, "logs/a.log", "one\n")
		h.holding = true
		h.open(dir+"/logs", logs).has("one")
		must(t, os.RemoveAll(dir+"/logs"))
		elapse(time.Minute)
		streams := h.lockedStreams("a.log")
		clear(h.store)
		must(t, h.Assigned(t.Context(), assignments(streams)))
		h.has("one")
	})
}

func TestRotatedWhileNotRunning(t *testing.T) {
	for _, suffix := range []string{".1", "-20260131", ".20260131-235959"} {
		scene(t, suffix, func(t *testing.T, h *host, dir string) {
			put(t, dir, "a.log.2", "never begun\n")
			path := put(t, dir, "a.log", "one\n")
			h.open(dir, logs).has("one")
			h.close()
			add(t, path, "last\n")
			move(t, dir, "a.log", "a.log"+suffix)
			put(t, dir, "a.log", "new\n")
			h.open(dir, logs).has("one", "last", "new")
		})
	}
}

func TestRotationThatGrowsAfterARestart(t *testing.T) {
	scene(t, "its writer has not reopened the log", func(t *testing.T, h *host, dir string) {
		path := put(t, dir, "a.log", "one\n")
		h.open(dir, logs).has("one")
		h.close()
		must(t, os.Rename(path, path+".1"))
		add(t, path+".1", "two\n")
		put(t, dir, "a.log", "new\n")
		h.open(dir, logs).has("one", "two", "new")
		add(t, path+".1", "late\nunended")
		elapse(15 * time.Second)
		h.has("one", "two", "new", "late", "unended")
		if open := openBelow(dir); open != 1 || len(h.runs) != 1 {
			t.Errorf("%d files are open, and %d streams", open, len(h.runs))
		}
	})
}

func TestRotationWhoseFirstLineEndsAfterARestart(t *testing.T) {
	scene(t, "it is read whole, and once", func(t *testing.T, h *host, dir string) {
		path := put(t, dir, "a.log", "one\n")
		h.open(dir, logs).has("one")
		h.close()
		must(t, os.Rename(path, path+".2"))
		must(t, os.Rename(put(t, dir, "a.log", "un"), path+".1"))
		put(t, dir, "a.log", "new\n")
		h.open(dir, logs).has("one", "new")
		for _, piece := range []string{"end", "ed\nlate\n"} {
			add(t, path+".1", piece)
			elapse(3 * time.Second)
		}
		elapse(15 * time.Second)
		h.has("one", "new", "unended", "late")
		if open := openBelow(dir); open != 1 || len(h.runs) != 1 || contains(h.said(), "taken away") {
			t.Errorf("%d files are open, and %d streams:\n%s", open, len(h.runs), h.said())
		}
		h.close()
		h.open(dir, logs).has("one", "new", "unended", "late")
	})
}

func TestUnendedLineOfAnOldRotation(t *testing.T) {
	scene(t, "it is not split, since the rename may be recent", func(t *testing.T, h *host, dir string) {
		path := put(t, dir, "a.log", "one\nunended")
		h.open(dir, logs).has("one")
		must(t, os.Chtimes(path, time.Time{}, time.Now().Add(-time.Hour)))
		h.close()
		must(t, os.Rename(path, path+".1"))
		put(t, dir, "a.log", "new\n")
		h.open(dir, logs).has("one", "new")
		h.close()
		add(t, path+".1", " until now\n")
		h.open(dir, logs).has("one", "unended until now", "new")
	})
}

func TestRotatedWhileNotRunningAndCreatedLater(t *testing.T) {
	scene(t, "nocreate", func(t *testing.T, h *host, dir string) {
		path := put(t, dir, "a.log", "one\n")
		h.open(dir, logs).has("one")
		h.close()
		add(t, path, "last\n")
		move(t, dir, "a.log", "a.log.1")
		h.open(dir, logs)
		elapse(time.Second)
		put(t, dir, "a.log", "new\n")
		h.has("one", "last", "new")
	})
}

func TestCutBeginsANewStream(t *testing.T) {
	const old = "banner\nconfig\n"
	for name, c := range map[string]struct{ text, when string }{
		"the same and more":          {old + "more\n", "seen"},
		"just the same":              {old, "seen"},
		"shorter":                    {"banner\n", "seen"},
		"longer, between two looks":  {"banner\nsomething-else\n", "unseen"},
		"shorter, between two looks": {"banner\nx\n", "unseen"},
		"longer, while not running":  {"banner\nsomething-else\n", "down"},
		"shorter, while not running": {"banner\n", "down"},
	} {
		scene(t, name, func(t *testing.T, h *host, dir string) {
			path := put(t, dir, "a.log", old)
			h.open(dir, logs).has("banner", "config")
			if c.when == "down" {
				h.close()
			}
			must(t, os.Truncate(path, 0))
			if c.when == "seen" {
				elapse(3 * time.Second)
			}
			add(t, path, c.text)
			if c.when == "down" {
				h.open(dir, logs)
			}
			h.has(strings.Fields(old + c.text)...)
			h.close()
			add(t, path, "later\n")
			h.open(dir, logs).has(strings.Fields(old + c.text + "later")...)
		})
	}
	scene(t, "but not of half a line", func(t *testing.T, h *host, dir string) {
		path := put(t, dir, "a.log", "one\ntorn")
		h.open(dir, logs).has("one")
		must(t, os.Truncate(path, 4))
		h.has("one")
		add(t, path, "two\n")
		h.has("one", "two")
	})
}

func TestRestOfACutFileIsReadFromItsCopy(t *testing.T) {
	for name, c := range map[string]struct{ copy, text, now, want string }{
		"plain":               {"a.log.1", "one\ntwo\nlast\n", "new\n", "last new"},
		"compressed":          {"a.log.1.gz", gz(t, "one\ntwo\nlast\n"), "", "last"},
		"the same first line": {"a.log.1", "one\ntwo\nlast\n", "one\n", "last one"},
		"of something else":   {"a.log.1", "one\nsix\nlast\n", "new\n", "new"},
	} {
		scene(t, name, func(t *testing.T, h *host, dir string) {
			put(t, dir, "a.log", "one\ntwo\n")
			h.open(dir, logs).has("one", "two")
			put(t, dir, c.copy, c.text)
			put(t, dir, "a.log", c.now)
			h.has(strings.Fields("one two " + c.want)...)
		})
	}
}

func TestLeadingNULsAreNoRecord(t *testing.T) {
	for name, hole := range map[string]int64{"a few": 100, "more than a record may have": 70 << 20} {
		scene(t, name, func(t *testing.T, h *host, dir string) {
			app, err := os.Create(dir + "/a.log")
			must(t, err)
			defer app.Close()
			h.open(dir, logs)
			lines := []string{"one", "two", "six"}
			for i, line := range lines {
				must(t, app.Truncate(0))
				_, err = app.WriteAt([]byte(line+"\n"), hole+int64(4*i))
				must(t, err)
				h.has(lines[:i+1]...)
			}
			h.close()
			h.open(dir, logs).has(lines...)
		})
	}
}

func TestPatternThatMatchesRotations(t *testing.T) {
	for other, warnings := range map[string]int{"app.log.1": 1, "app.log.2.gz": 1, "app.log-20260131": 1, "app-20260131.log.gz": 1, "app.log.errors": 0, "app-1.log": 0} {
		scene(t, other, func(t *testing.T, h *host, dir string) {
			put(t, dir, "app.log", "one\n")
			put(t, dir, other, gz(t, "two\n"))
			h.open(dir, "").has("one", "two")
			if strings.Count(h.said(), "rotated copy") != warnings {
				t.Errorf("want %d warnings:\n%s", warnings, h.said())
			}
		})
	}
	for pattern, warnings := range map[string]int{"app.log*": 1, "**/*.log*": 1, "syslog*": 1, "*.log": 0, "*": 0} {
		if got := (&Settings{Pattern: pattern, Follow: true, Delimiter: ","}).check(); len(got) != warnings || got.HasErrors() {
			t.Errorf("%s: %v", pattern, got)
		}
	}
}

func TestCommitUnderANewNameBeforeItsStart(t *testing.T) {
	scene(t, "is accepted", func(t *testing.T, h *host, dir string) {
		put(t, dir, "a.log", "one\n")
		h.open(dir, logs).has("one")
		must(t, h.reader.Drop(t.Context(), []uint64{1}))
		name := h.lockedStreams("a.log")[0]
		name.Incarnation += "~1"
		must(t, errors.Join(h.reader.Commit(t.Context(), []sdk.Mark{{Stream: name, Run: 2}})...))
	})
}
