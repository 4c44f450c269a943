package source

import "testing"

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
