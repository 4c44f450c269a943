package content

import (
	"io"
	"slices"
	"testing"
)

func TestSeal(t *testing.T) {
	text := numbered(15000)
	packed, n := bzipped(t, text), int64(len(text))
	seal := ParseWitness(Witness{Seal: sealOf(t, packed, n)}.Token()).Seal
	for name, c := range map[string]struct {
		packed   []byte
		position int64
		want     bool
	}{
		"the same file":         {packed, n, true},
		"an earlier position":   {packed, n - 1, false},
		"more that ends alike":  {slices.Concat(packed, packed), n, false},
		"another of equal size": {slices.Concat(packed[:len(packed)-2], []byte("no")), n, false},
	} {
		if got := open(t, put(t, "a", c.packed)).EndsAt(c.position, seal); got != c.want {
			t.Errorf("%s: %t", name, got)
		}
	}
}

func TestOnlyAWholeContentIsSealed(t *testing.T) {
	text := numbered(100)
	packed, n := bzipped(t, text), int64(len(text))
	for name, seal := range map[string]Seal{
		"before its end":     sealOf(t, packed, n-1),
		"it breaks off":      sealOf(t, packed[:len(packed)-2], n),
		"stray bytes follow": sealOf(t, slices.Concat(packed, []byte("stray")), n),
	} {
		if seal != 0 {
			t.Error(name)
		}
	}
}

func sealOf(t *testing.T, packed []byte, position int64) Seal {
	r := open(t, put(t, "a", packed))
	_, _ = io.Copy(io.Discard, r) // some break off
	return r.Seal(position)
}
