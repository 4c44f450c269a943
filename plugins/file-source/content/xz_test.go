package content

import (
	"encoding/binary"
	"errors"
	"hash/crc32"
	"io"
	"slices"
	"strings"
	"testing"
)

// demanding is a stream whose block asks for the dictionary of that code.
func demanding(t testing.TB, code byte) []byte {
	packed := pack(t, ".xz", []byte("one\n"))
	header := packed[xzEdge:][:12]
	header[4] = code
	binary.LittleEndian.PutUint32(header[8:], crc32.ChecksumIEEE(header[:8]))
	return packed
}

func TestXZ(t *testing.T) {
	one, two := string(pack(t, ".xz", []byte("one\n"))), string(pack(t, ".xz", []byte("two\n")))
	const padding = "\x00\x00\x00\x00"
	for name, c := range map[string]struct {
		packed, want string
		stray        bool
		kind         error
		words        string
	}{
		"two streams":          {packed: one + two, want: "one\ntwo\n"},
		"an empty one between": {packed: one + string(pack(t, ".xz", nil)) + two, want: "one\ntwo\n"},
		"padding":              {packed: one + padding + padding + two + padding, want: "one\ntwo\n"},
		"odd padding":          {packed: one + "\x00", want: "one\n", stray: true},
		"a newline":            {packed: one + "\n", want: "one\n", stray: true},
		"garbage":              {packed: one + padding + "this is not a stream", want: "one\n", stray: true},
		"a second one begins":  {packed: one + two[:3], want: "one\n", kind: ErrCut},
		"or has no block yet":  {packed: one + two[:xzEdge], want: "one\n", kind: ErrCut},
		"64 MiB":               {packed: string(demanding(t, 28)), want: "one\n"},
		"96 MiB":               {packed: string(demanding(t, 29)), kind: ErrCorrupt, words: "96 MiB is over the limit"},
		"4 GiB":                {packed: string(demanding(t, 40)), kind: ErrCorrupt, words: "4096 MiB is over the limit"},
	} {
		r := open(t, put(t, "a", []byte(c.packed)))
		got, err := io.ReadAll(r)
		if string(got) != c.want || r.Stray() != c.stray || !errors.Is(err, c.kind) || err != nil && !strings.Contains(err.Error(), c.words) {
			t.Errorf("%s: %q, stray %t, %v", name, got, r.Stray(), err)
		}
	}
}

// TestDamageIsNoCut: the lines of a rotation that breaks off are delivered, so garbled ones must not pass for those.
func TestDamageIsNoCut(t *testing.T) {
	text := numbered(300)
	for suffix, body := range map[string][2]int{".xz": {30, 40}, ".zip": {35, 90}} {
		packed := pack(t, suffix, text)
		for at := body[0]; at < len(packed)-body[1]; at++ {
			damaged := slices.Clone(packed)
			damaged[at] ^= 0x10
			if got, err := io.ReadAll(open(t, put(t, "a", damaged))); !errors.Is(err, ErrCorrupt) && !slices.Equal(got, text) {
				t.Fatalf("%s, at %d: %v", suffix, at, err)
			}
		}
	}
}
