package recordbatch

import (
	"bytes"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// Whichever bit of a response is flipped, no record is passed on at another
// position or with other bytes, and the next fetch goes on.
func TestScanWithEveryBitFlipped(t *testing.T) {
	var log []byte
	for first := int64(85); first < 91; first += 2 {
		log = append(log, made{first: first, records: []kmsg.Record{rec(0, "k", "v"), rec(1, "k", "v")}}.bytes(t)...)
	}
	size := len(log) / 3
	for _, good := range [][]byte{log[:size], log} {
		for bit := range 8 * len(good) {
			in := bytes.Clone(good)
			in[bit/8] ^= 1 << (bit % 8)
			scan := Scan{Next: 85, Epoch: 7}
			whole, _ := scan.Trusted(in, func(int32, int64) {})
			inEpoch := bit/8%size >= prefixLen && bit/8%size < magicAt // a lower one moves no record
			if scan.Epoch > 7 || scan.Next > 85 && bit/8 < whole && !inEpoch {
				t.Fatalf("bit %d of %d bytes was trusted: %+v", bit, len(good), scan)
			}
			if _, err := scan.Trusted(log[int(scan.Next-85)/2*size:], func(int32, int64) {}); err != nil || scan.Next != 91 {
				t.Fatalf("after bit %d: %+v, %v", bit, scan, err)
			}
		}
	}
}

func TestScanBelievesAJumpTheSecondTime(t *testing.T) {
	in := made{first: 50, records: []kmsg.Record{rec(0, "k", "v")}}.bytes(t)
	scan := Scan{Next: 10, Epoch: 7}
	for _, want := range []int64{10, 51} {
		if _, err := scan.Trusted(in, func(int32, int64) {}); err != nil || scan.Next != want {
			t.Errorf("%+v, %v, want it at %d", scan, err, want)
		}
	}
}
