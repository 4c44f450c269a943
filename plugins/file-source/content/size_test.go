package content

import (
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
