package source

import (
	"slices"
	"testing"

	"github.com/twg-io/twg/sdk"
)

func (h *host) setCredit(n int64) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.credit = n
	h.notify()
}

func TestTheLagGrowsWhileNothingIsRead(t *testing.T) {
	for _, settings := range []string{``, `,"format":"csv"`} {
		dir := t.TempDir()
		path := put(t, dir, "a.log", "a\nb\n")
		h := newHost(t).open(dir, `,"follow":true`+settings)
		h.until("the first end", func() bool { return h.lastEnd == 4 && h.caughtUp() })
		h.setCredit(0)
		add(t, path, "c\n")
		h.until("the second end", func() bool { return h.lastEnd == 6 })
		add(t, path, "d\nunfinished")
		h.until("the file's size", func() bool { return h.lastEnd == 18 })
		h.setCredit(1 << 40)
		h.until("the end of the last whole line", func() bool { return h.lastEnd == 8 })
	}
}

type toldEnds struct {
	sdk.Events
	ends []int64
}

func (e *toldEnds) Lag(ls []sdk.Lag) { e.ends = append(e.ends, ls[0].End) }

func TestARunsFirstEndIsExactAlthoughItsFileHasGrown(t *testing.T) {
	told := &toldEnds{}
	r := &reader{table: &table{}, events: told}
	f := &file{state: started, dirty: true, seen: seen{size: 9}}
	for _, f.run = range []uint64{1, 1, 2} {
		r.lagInPlace(&turn{file: f, run: f.run, plain: true}, 4)
	}
	if want := []int64{4, 9, 9, 4, 9}; !slices.Equal(told.ends, want) {
		t.Errorf("the ends are %v, want %v", told.ends, want)
	}
}

func TestAReadersFirstFileMayBeSkippedUnread(t *testing.T) {
	dir := t.TempDir()
	put(t, dir, "a.log", "U\x00T\x00F\x00-\x001\x006\x00\n\x00")
	put(t, dir, "b.log", "good\n")
	h := newHost(t).open(dir, `,"follow":true,"readers":1,"on_bad_file":"skip"`)
	h.await("b.log", "good")
	h.until("both ends", func() bool { return len(h.ends) == 2 && h.caughtUp() })
}
