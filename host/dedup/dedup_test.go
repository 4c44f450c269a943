package dedup

import (
	"bytes"
	"runtime"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/twg-io/twg/sdk/frame"
)

func TestSetAllocatesWithinItsBound(t *testing.T) {
	const entries = 200_000
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	s := NewSet(time.Hour, entries)
	for i := range 2 * entries {
		n := i * 0x9e3779b1
		s.Check(nil, []Sighting{{Digest: Digest{byte(n), byte(n >> 8), byte(n >> 16), byte(n >> 24)}}})
	}
	runtime.ReadMemStats(&after)
	held := len(s.young.entries) + len(s.old.entries)
	if got := after.TotalAlloc - before.TotalAlloc; held != entries || got > 40*entries {
		t.Errorf("%d bytes for %d entries", got, held)
	}
}

func TestSetAgreesWithAMap(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		window, now := rapid.Int64Range(1, 30).Draw(t, "window"), int64(1<<40-20)
		s := NewSet(time.Duration(window)*time.Millisecond, rapid.IntRange(2, 30).Draw(t, "entries"))
		firsts, history := map[Digest]Sighting{}, []Sighting{}
		for range 100 {
			now += rapid.Int64Range(0, 4).Draw(t, "step")
			x := Sighting{Digest: Digest{0: rapid.ByteMax(3).Draw(t, "slot"), 11: rapid.ByteMax(3).Draw(t, "rest")}, ID: [16]byte{rapid.ByteMax(3).Draw(t, "id")}, At: now}
			repeated := func(e Sighting) bool { return e.Digest == x.Digest && e.ID != x.ID && now-e.At <= window }
			if now-firsts[x.Digest].At > window {
				firsts[x.Digest] = x
			}
			got := len(s.Check(nil, []Sighting{x})) == 1
			if _, cut := s.Reach(); !cut && got != repeated(firsts[x.Digest]) || got && !slices.ContainsFunc(history, repeated) {
				t.Fatalf("%v: repeat %t, cut %t", x, got, cut)
			}
			history = append(history, x)
		}
	})
}

type memoryFile struct{ bytes.Buffer }

func (f *memoryFile) ReadAt(p []byte, at int64) (int, error) {
	return bytes.NewReader(f.Bytes()).ReadAt(p, at)
}

func TestCountIgnoresOrderAndStrayTimestamps(t *testing.T) {
	records := []frame.Record{{TimestampMS: 5000}} // a tombstone
	for i, at := range []int64{-1, 1 << 62, 5000, 5000, 6000, 6001, 6500, 9000, maxTime} {
		records = append(records, frame.Record{Position: int64(i), TimestampMS: at, Key: []byte("k"), Value: []byte(`{"a/b":[7],"t":1,"n":null}`)})
	}
	for _, c := range []struct {
		identity Identity
		want     Topic
	}{
		{Identity{ByValue: true}, Topic{"t", 10, 4, 1, 2, 1000}},
		{Identity{Key: []string{"/a~1b/0"}, Time: "/t"}, Topic{"t", 10, 4, 1, 2, 1000}},
		{Identity{Time: "/n"}, Topic{"t", 10, 0, 10, 0, 0}},
		{Identity{}, Topic{"t", 10, 1, 3, 0, 0}},
	} {
		rapid.Check(t, func(t *rapid.T) {
			m := NewMeter(c.identity, &memoryFile{})
			m.spool.runLength = rapid.IntRange(1, 11).Draw(t, "run")
			for _, r := range rapid.Permutation(records).Draw(t, "order") {
				if err := m.Add("t", [16]byte{byte(r.Position)}, &r); err != nil {
					t.Fatal(err)
				}
			}
			if got, err := m.Finish(t.Context(), time.Second, 1<<20); err != nil || got.WindowCut || got.Topics[0] != c.want {
				t.Fatalf("%+v: %+v, %v", c.identity, got, err)
			}
		})
	}
}

func TestDigestDependsOnKeyAndBoundaries(t *testing.T) {
	h, ab := NewHasher(), []byte("ab")
	if h.Sum(ab) == NewHasher().Sum(ab) || h.Sum(ab, nil) == h.Sum(ab[:1], ab[1:]) {
		t.Error("digests collide")
	}
}
