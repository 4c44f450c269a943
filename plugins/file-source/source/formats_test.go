package source

import (
	"archive/zip"
	"bytes"
	"fmt"
	"io"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/dsnet/compress/bzip2"
	"github.com/pierrec/lz4/v4"
	"github.com/ulikunitz/xz"

	"github.com/twg-io/twg/plugins/file-source/content"
)

var packers = map[string]func(testing.TB, string) string{".gz": gz, ".zst": zst, ".bz2": bz2, ".xz": xzOf, ".zip": zipOf, ".lz4": lz4Of}

// bz2 has blocks of 100 kB.
func bz2(t testing.TB, text string) string {
	var b bytes.Buffer
	w, err := bzip2.NewWriter(&b, &bzip2.WriterConfig{Level: 1})
	must(t, err)
	io.WriteString(w, text)
	must(t, w.Close())
	return b.String()
}

func xzOf(t testing.TB, text string) string {
	var b bytes.Buffer
	w, err := xz.WriterConfig{DictCap: 1 << 16}.NewWriter(&b)
	must(t, err)
	io.WriteString(w, text)
	must(t, w.Close())
	return b.String()
}

// lz4Of has blocks of 64 KiB.
func lz4Of(t testing.TB, text string) string {
	var b bytes.Buffer
	w := lz4.NewWriter(&b)
	must(t, w.Apply(lz4.BlockSizeOption(lz4.Block64Kb)))
	io.WriteString(w, text)
	must(t, w.Close())
	return b.String()
}

func zipOf(t testing.TB, text string) string { return zipWith(t, text, "a") }

func zipWith(t testing.TB, text string, names ...string) string {
	var b bytes.Buffer
	w := zip.NewWriter(&b)
	for _, name := range names {
		f, err := w.Create(name)
		must(t, err)
		io.WriteString(f, text)
	}
	must(t, w.Close())
	return b.String()
}

func TestAZipIsReadOnceItHasItsDirectory(t *testing.T) {
	lines, text := upload(50)
	for name, c := range map[string]struct{ packed, halt string }{
		"one file":       {zipOf(t, text), ""},
		"several":        {zipWith(t, text, "a", "b"), "several files"},
		"it never comes": {zipOf(t, text)[:len(zipOf(t, text))-1], "breaks off"},
	} {
		scene(t, name, func(t *testing.T, h *host, dir string) {
			cut := len(c.packed) - 30
			path := put(t, dir, "a.zip", c.packed[:cut])
			h.open(dir, `,"poll_interval":"1s","quiet_after":"10s"`).has()
			if add(t, path, c.packed[cut:]); c.halt == "" {
				h.has(lines...)
				return
			}
			elapse(15 * time.Second)
			if h.haltsWith(path, c.halt); len(h.texts("a.zip")) > 0 {
				t.Error("lines were delivered")
			}
		})
	}
}

func TestARotationIsWaitedForWhileItIsMade(t *testing.T) {
	lines, text := upload(50)
	for _, suffix := range []string{".gz", ".bz2", ".xz", ".zip", ".lz4"} {
		scene(t, suffix, func(t *testing.T, h *host, dir string) {
			leftWith(t, h, dir)
			packed := packers[suffix](t, "top\none\n"+text+"last")
			path := put(t, dir, "a.log.1"+suffix, packed[:len(packed)-3])
			h.open(dir, logs)
			elapse(2 * time.Second)
			add(t, path, packed[len(packed)-3:])
			elapse(10 * time.Second)
			h.has(append(lines, "top", "one", "last", "new")...)
		})
	}
}

func TestMatchingRotationsThatWereSkippedStaySo(t *testing.T) {
	const skip = `,"on_bad_file":"skip"`
	for name, c := range map[string]struct{ files, settings, want string }{
		"beside their log":       {"messages messages-20260131.xz messages.1.zip messages.2.lz4", skip, "messages"},
		"the log is missing":     {"a.log.1.xz a-2026-01-31.log.zip", skip, ""},
		"gzip never was skipped": {"a.log.1.gz", skip, "a.log.1.gz"},
		"exports":                {"a.csv.zip b-20260131.ndjson.xz", skip, "a.csv.zip b-20260131.ndjson.xz"},
		"only archives match":    {"a.log a.log.1.xz", skip + `,"pattern":"*.xz"`, "a.log.1.xz"},
		"nothing is skipped":     {"a.log a.log.1.xz", "", "a.log a.log.1.xz"},
	} {
		scene(t, name, func(t *testing.T, h *host, dir string) {
			for file := range strings.FieldsSeq(c.files) {
				put(t, dir, file, packedAs(t, file, file+"\n"))
			}
			h.open(dir, `,"poll_interval":"1s"`+c.settings).has(strings.Fields(c.want)...)
		})
	}
}

// garbleMiddle damages a block that only expanding the whole file gets to.
func garbleMiddle(t *testing.T, path string) {
	packed, err := os.ReadFile(path)
	must(t, err)
	packed[len(packed)/2]++
	must(t, os.WriteFile(path, packed, 0o644))
	in, err := content.Open(path, path)
	must(t, err)
	defer in.Close()
	if _, err := io.Copy(io.Discard, in); err == nil {
		t.Fatal("the damage does not show")
	}
}

func TestOldRotationsAreNotExpandedAtAStart(t *testing.T) {
	lines, text := upload(30000)
	for _, suffix := range []string{".bz2", ".zst", ".xz", ".zip", ".lz4"} {
		for _, readFromIt := range []bool{false, true} {
			scene(t, fmt.Sprint(suffix, readFromIt), func(t *testing.T, h *host, dir string) {
				put(t, dir, "a.log", map[bool]string{false: text, true: text[:100]}[readFromIt])
				h.open(dir, logs)
				elapse(3 * time.Second)
				h.close()
				path := put(t, dir, "a.log.1"+suffix, packers[suffix](t, text))
				must(t, os.Remove(dir+"/a.log"))
				nextTick(t)
				put(t, dir, "a.log", "new\n")
				h.open(dir, logs).has(append(lines, "new")...)
				h.close()
				garbleMiddle(t, path)
				if h.open(dir, logs).has(append(lines, "new")...); contains(h.said(), "WARN") {
					t.Error(h.said())
				}
			})
		}
	}
}

func TestTheRestOfBzip2IsFound(t *testing.T) {
	lines, text := upload(20)
	filler := strings.Repeat("0123456789", 20000)
	for name, c := range map[string]struct {
		rest   string
		wentOn bool
	}{
		"although it ends as what was read": {filler + "\n" + text, false},
		"although the sink has gone on":     {"late\n", true},
		"although both are so":              {filler + "\n" + text, true},
	} {
		scene(t, name, func(t *testing.T, h *host, dir string) {
			put(t, dir, "a.log", text)
			h.open(dir, logs).has(lines...)
			h.close()
			move(t, dir, "a.log", "gone")
			if put(t, dir, "a.log", "new\n"); c.wentOn {
				h.open(dir, logs).has(append(lines, "new")...)
				h.close()
			}
			put(t, dir, "a.log.1.bz2", bz2(t, text+c.rest))
			h.open(dir, logs).has(strings.Fields(text + c.rest + "new")...)
		})
	}
}

func TestASealedRotationMayBeCompressedAnew(t *testing.T) {
	scene(t, "", func(t *testing.T, h *host, dir string) {
		leftWith(t, h, dir, ".1.bz2 top one")
		h.open(dir, logs).has("top", "one", "new")
		h.close()
		must(t, os.Remove(dir+"/a.log.1.bz2"))
		put(t, dir, "a.log.1.zst", zst(t, "top\none\nlate\n"))
		h.open(dir, logs).has("top", "one", "late", "new")
	})
}

func packedAs(t testing.TB, name, text string) string {
	for suffix, pack := range packers {
		if strings.HasSuffix(name, suffix) {
			return pack(t, text)
		}
	}
	return text
}
