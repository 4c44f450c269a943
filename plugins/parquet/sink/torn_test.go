package sink

import (
	"cmp"
	"io/fs"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"pgregory.net/rapid"

	"github.com/twg-io/twg/plugins/parquet/disk"
	"github.com/twg-io/twg/plugins/parquet/tablelog"
)

// copyOf takes each folder from the state that at chooses.
func copyOf(t *testing.T, at func(folder string) world) world {
	out := world{t, disk.NewMem(), true}
	for _, folder := range worldFolders {
		from := at(folder)
		for _, name := range from.names(folder) {
			out.mem.Put(folder+name, from.mem.Bytes(folder+name))
		}
	}
	return out
}

// rewind does what the error advises, if it names a commit.
func (w world) rewind(err error) bool {
	advice := regexp.MustCompile(`numbered (\d+) or higher`).FindStringSubmatch(err.Error())
	if advice == nil {
		return false
	}
	for _, folder := range worldFolders {
		for _, name := range w.names(folder) {
			if got(strconv.Atoi(name[:12])) >= got(strconv.Atoi(advice[1])) {
				w.mem.Delete(folder + name)
			}
		}
	}
	return true
}

func TestACopyMadeWhileWritingIsMendedOrRefused(t *testing.T) {
	w := world{t, disk.NewMem(), true}
	a, states := w.start().fill(0, 6), []world{}
	a.Sink.dir.Log.Links().Every = 4
	for p := int64(6); p < 90; p += 6 {
		a.fill(p, p+6)
		states = append(states, w.clone(t))
	}
	rapid.Check(t, func(rt *rapid.T) {
		began, took := rapid.IntRange(0, len(states)-1).Draw(rt, "began"), rapid.IntRange(0, len(states)).Draw(rt, "took")
		c := copyOf(t, func(folder string) world {
			return states[rapid.IntRange(began, min(began+took, len(states)-1)).Draw(rt, folder)]
		})
		err := c.start().write(0, 90)
		if err != nil && c.rewind(err) {
			err = c.start().write(0, 90)
		} else if err != nil && took > 3 && strings.Contains(err.Error(), "restore the whole directory") {
			return
		}
		if err := cmp.Or(err, c.holds(0, 90)); err != nil {
			rt.Fatal(err)
		}
	})
}

func TestMissingFilesAreNoticed(t *testing.T) {
	for name, lose := range map[string]func(world, *actor) []string{
		"of a table that has long been quiet": func(w world, a *actor) []string {
			a.Sink.dir.Log.Links().Every = 2
			for p := range int64(10) {
				w.must(a.put(contractB, streamA, 18+p, p))
			}
			return []string{"a/" + w.names("a")[3]}
		},
		"before one that was still staged": func(w world, _ *actor) []string { return []string{"a/" + w.names("a")[2]} },
		"of all refused records": func(w world, _ *actor) (names []string) {
			for _, name := range w.names("_refused") {
				names = append(names, "_refused/"+name)
			}
			return names
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := world{t, disk.NewMem(), true}
			for _, name := range lose(w, w.start().fill(0, 6, 12, 18)) {
				w.mem.Delete(name)
			}
			w.fails(w.start().write(30, 36), "is missing")
		})
	}
}

func TestAFolderGoesOnWithoutItsNewestFileIfToldTo(t *testing.T) {
	w := world{t, disk.NewMem(), true}
	w.start().fill(0, 6, 12)
	for folder, blank := range map[string]string{"a/": "a/000000000001.parquet", "_refused/": "000000000001.parquet"} {
		newest := slices.Max(w.names(folder))
		w.mem.Delete(folder + newest)
		w.fails(w.start().write(12, 18), newest+", one of its folder's newest files, is missing")
		w.mem.Put(folder+newest, w.mem.Bytes(blank))
	}
	w.must(w.start().fill(12, 18).merge())
	w.must(w.start().retry(0, 15))
	w.must(samePositions("rows", w.visible(), []int64{0, 1, 2, 4, 5, 7, 11, 13, 14, 15, 16, 17}))
}

// failingOnce fails the Open at which left reaches 0.
type failingOnce struct {
	disk.Dir
	left *int
}

func (d failingOnce) Open(name string) (disk.Reader, error) {
	if *d.left--; *d.left == 0 {
		return nil, &fs.PathError{Op: "open", Path: name, Err: syscall.EIO}
	}
	return d.Dir.Open(name)
}

func (d failingOnce) Sub(name string) (disk.Dir, error) {
	sub, err := d.Dir.Sub(name)
	return failingOnce{sub, d.left}, err
}

func TestAReadErrorHidesNoMissingFile(t *testing.T) {
	w := world{t, disk.NewMem(), true}
	w.start().fill(0, 6, 12)
	w.mem.Delete("a/" + w.names("a")[2])
	for n, left := 1, 0; left <= 0; n++ {
		left = n
		if _, err := tablelog.Open(t.Context(), failingOnce{w.mem.Dir(), &left}); err == nil {
			t.Fatalf("the directory opens if read %d fails", n)
		}
	}
}
