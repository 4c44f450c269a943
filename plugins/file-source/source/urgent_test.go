package source

import (
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

func TestALogThatIsCutWhileItsRotationIsReadLosesNothing(t *testing.T) {
	for name, c := range map[string]struct {
		rotation, banner string
		pause            time.Duration
		unseen           bool // it is never found shorter
	}{
		"after a copy":                    {"C", "", cutPatience, true},
		"after a rename":                  {"R", "", 0, false},
		"after a rename, with its banner": {"R", "banner", 0, true},
	} {
		scene(t, name, func(t *testing.T, h *host, dir string) {
			put(t, dir, "a.log", "")
			l := &rotatedLog{t: t, h: h, dir: dir}
			l.writeBanner(c.banner)
			l.play("W+-W" + c.rotation)
			l.writeBanner(c.banner)
			release := stallRotations(h)
			l.meanwhile("W+")
			elapse(c.pause)
			for range 3 {
				l.copyTruncate()
				if l.writeBanner(c.banner); !c.unseen {
					elapse(2 * time.Second)
				}
				l.meanwhile("W")
			}
			release()
			h.has(l.lines...)
			if !contains(h.said(), "its lines go ahead of theirs") {
				t.Errorf("no warning of the order:\n%s", h.said())
			}
		})
	}
}

func TestALogWithABannerDoesNotWaitLongForWhatIsRenamedWhileItRuns(t *testing.T) {
	scene(t, "a cut would not show", func(t *testing.T, h *host, dir string) {
		put(t, dir, "a.log", "banner\n")
		h.open(dir, logs).has("banner")
		h.grant(0)
		l := &rotatedLog{t: t, h: h, dir: dir}
		l.meanwhile("WR")
		l.writeBanner("banner")
		if elapse(3 * time.Second); !contains(h.said(), "its lines go ahead of theirs") {
			t.Errorf("it still waits:\n%s", h.said())
		}
	})
}

func TestARenamedLogWaitsAsLongAsItTakes(t *testing.T) {
	scene(t, "far beyond cutPatience", func(t *testing.T, h *host, dir string) {
		l := backlog(t, h, dir)
		release := stallRotations(h)
		h.grant(1 << 40)
		l.meanwhile("WRW+W")
		elapse(10 * cutPatience)
		release()
		h.has(l.lines...)
		h.arrivedInOrder(l.lines...)
	})
}

func TestACutBeforeTheNewStreamIsReadIsNamed(t *testing.T) {
	scene(t, "the log has a banner, and the reader another file", func(t *testing.T, h *host, dir string) {
		l := cutBetweenTwoFiles(t, h, dir)
		l.meanwhile("W")
		l.copyTruncate()
		l.writeBanner("banner")
		elapse(2 * time.Second)
		h.grant(1 << 40)
		if elapse(3 * time.Second); strings.Count(h.said(), "rotated="+dir+"/a.log.1") != 1 {
			t.Errorf("the copy is not named once:\n%s", h.said())
		}
	})
}

func TestACutThatAReaderSeesFirstCountsOnce(t *testing.T) {
	scene(t, "the log is queued again when a look finds it shorter", func(t *testing.T, h *host, dir string) {
		l := cutBetweenTwoFiles(t, h, dir)
		h.grant(1 << 40)
		if h.has(append(l.lines, "before", "after")...); contains(h.said(), "WARN") {
			t.Error(h.said())
		}
	})
}

// cutBetweenTwoFiles has the only reader deliver a log's copy, and then stall in another file.
func cutBetweenTwoFiles(t *testing.T, h *host, dir string) *rotatedLog {
	put(t, dir, "a.log", "")
	l := &rotatedLog{t: t, h: h, dir: dir}
	l.writeBanner("banner")
	l.play("W")
	h.open(dir, logs+`,"readers":1`).has(l.lines...)
	h.grant(0)
	put(t, dir, "before.log", "before\n")
	elapse(2 * time.Second)
	l.meanwhile("WW")
	put(t, dir, "after.log", "after\n")
	elapse(2 * time.Second)
	l.copyTruncate()
	l.writeBanner("banner")
	for range 2 { // frames, and no look between them
		h.grant(1)
		elapse(0)
	}
	elapse(2 * time.Second)
	return l
}

func (l *rotatedLog) writeBanner(text string) {
	if text != "" {
		l.lines = append(l.lines, text)
		add(l.t, l.dir+"/a.log", text+"\n")
	}
}

// stallRotations keeps the first reader of a rotated file busy until release is called.
func stallRotations(h *host) (release func()) {
	released, stalled := make(chan struct{}), new(atomic.Bool)
	h.tune = func(s *Source) {
		s.mostPins = 0 // so a rotation is opened at its turn
		s.openFile = func(path string) (*os.File, error) {
			f, err := os.Open(path)
			if !strings.HasSuffix(path, ".log") && !stalled.Swap(true) {
				<-released
			}
			return f, err
		}
	}
	release = sync.OnceFunc(func() { close(released) })
	h.t.Cleanup(release)
	return release
}
