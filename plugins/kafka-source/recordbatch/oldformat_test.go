package recordbatch

import (
	"encoding/binary"
	"errors"
	"hash/crc32"
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"
)

func sealOld(raw []byte) []byte {
	binary.BigEndian.PutUint32(raw[8:], uint32(len(raw)-prefixLen))
	binary.BigEndian.PutUint32(raw[prefixLen:], crc32.ChecksumIEEE(raw[magicAt:]))
	return raw
}

func TestOldMessages(t *testing.T) {
	v0 := sealOld((&kmsg.MessageV0{Offset: 5, Value: []byte("v")}).AppendTo(nil))
	v1 := sealOld((&kmsg.MessageV1{Offset: 19, Magic: 1, Value: []byte("v")}).AppendTo(nil))
	damaged := append(slices.Clone(v1[:len(v1)-1]), 'w')
	current := made{first: 20, records: []kmsg.Record{rec(0, "k", "v")}}.bytes(t)
	for name, c := range map[string]struct {
		in           []byte
		old, partial bool
		behind       int64
	}{
		"up to a current batch": {slices.Concat(v0, v1, current), true, false, 20},
		"up to the end":         {slices.Concat(v0, v1), true, false, 20},
		"up to a cut":           {slices.Concat(v0, v1[:20]), true, false, 6},
		"up to damage":          {slices.Concat(v0, damaged), true, false, 6},
		"cut off":               {v1[:20], false, true, 6},
		"damaged":               {damaged, false, false, 6},
	} {
		_, _, err := Read(c.in)
		if err == nil || errors.Is(err, ErrOldFormat) != c.old || errors.Is(err, ErrPartial) != c.partial {
			t.Errorf("%s: %v", name, err)
		}
		if got := Behind(c.in, 5); got != c.behind {
			t.Errorf("%s: it goes on at %d, want %d", name, got, c.behind)
		}
	}
}
