package content

import (
	"io"
	"slices"
	"testing"
)

func TestStatedSize(t *testing.T) {
	text := numbered(20000)
	xz, zip := pack(t, ".xz", text), pack(t, ".zip", text)
	for name, c := range map[string]struct {
		packed []byte
		stated bool
	}{
		"gzip":            {pack(t, ".gz", text), true},
		"xz, in blocks":   {xz, true},
		"zip":             {zip, true},
		"two xz streams":  {slices.Concat(xz, xz), false},
		"xz, unfinished":  {xz[:len(xz)-1], false},
		"zip, unfinished": {zip[:len(zip)-1], false},
		"bzip2":           {pack(t, ".bz2", text), false},
	} {
		size, n := open(t, put(t, "a", c.packed)).StatedSize(), int64(len(text))
		if size.Is(n) != c.stated || size.Is(n-1) || size.Is(n+1<<32) != (name == "gzip") {
			t.Errorf("%s: %+v", name, size)
		}
	}
}

func endOf(t *testing.T, text []byte) Witness {
	w, err := open(t, put(t, "a", text)).Witness(int64(len(text)))
	check(t, err)
	return w
}

// TestTheEndOfBzip2 has enough lengths for the last block and the trailer to begin at every bit of a byte.
func TestTheEndOfBzip2(t *testing.T) {
	for i := range 40 {
		text := numbered(1000 + 1009*i)
		r := open(t, put(t, "a", bzipped(t, text)))
		if !r.EndsWith(endOf(t, text)) || r.EndsWith(endOf(t, text[:len(text)-1])) || r.Position() > 0 {
			t.Errorf("with %d bytes", len(text))
		}
	}
}

func TestAnEndThatIsNotBelieved(t *testing.T) {
	text, trace := numbered(15000), numbered(200)
	packed := bzipped(t, text)
	damaged := slices.Clone(packed)
	damaged[len(damaged)-100]++
	for name, c := range map[string]struct{ packed, delivered []byte }{
		"it recurs":             {bzipped(t, slices.Concat(text, trace, trace)), slices.Concat(text, trace)},
		"another stream begins": {slices.Concat(packed, []byte("B")), text},
		"it breaks off":         {packed[:len(packed)-2], text},
		"it is damaged":         {damaged, text},
	} {
		if open(t, put(t, "a", c.packed)).EndsWith(endOf(t, c.delivered)) {
			t.Error(name)
		}
	}
}

func TestWitnessOfCopy(t *testing.T) {
	text := numbered(15000)
	r := open(t, put(t, "a", bzipped(t, text)))
	_, err := io.ReadAll(r)
	check(t, err)
	for position, want := range map[int]Witness{len(text): endOf(t, text), len(text) - 11: r.end} {
		if got, err := r.WitnessOfCopy(int64(position)); got != want || err != nil {
			t.Errorf("at %d: %+v, %v", position, got, err)
		}
	}
}
