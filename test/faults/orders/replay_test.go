package orders

import (
	"testing"

	"github.com/twg-io/twg/test/faults/verify"
)

func TestReplayFindsWhatIsWrong(t *testing.T) {
	at := func(p int64) verify.Place { return verify.Place{Position: p} }
	want := Table{Upserts: true}.Replay([]verify.Record{
		{Place: at(0), Key: []byte("a"), Value: order("new", 1, "")},
		{Place: at(1), Key: []byte("a"), Value: order("new", 2, "")},
		{Place: at(2), Key: []byte("a"), Value: []byte("{")},
		{Place: at(3), Key: []byte("b"), Value: order("new", 3, "")},
		{Place: at(4), Key: []byte("b")},
	})
	newest, bad := Row{Place: at(1), ID: "a", State: "new", Amount: 2}, Row{Place: at(2), ID: "a", Reason: "decode", Payload: "{"}
	for name, c := range map[string]struct {
		got  []Row
		want [4]int // lost, duplicated, extra, wrong
	}{
		"right":          {[]Row{newest, bad}, [4]int{}},
		"an older row":   {[]Row{{Place: at(0)}, bad}, [4]int{1, 0, 1, 0}},
		"brought back":   {[]Row{newest, bad, {Place: at(3)}}, [4]int{0, 0, 1, 0}},
		"refused twice":  {[]Row{newest, bad, bad}, [4]int{0, 1, 0, 0}},
		"another amount": {[]Row{{Place: at(1), ID: "a", State: "new"}, bad}, [4]int{0, 0, 0, 1}},
	} {
		var f verify.Rows
		Compare(&f, c.got, want, true)
		if got := [4]int{f.Lost.Count, f.Duplicated.Count, f.Extra.Count, f.Wrong.Count}; got != c.want {
			t.Errorf("%s: %v, want %v", name, got, c.want)
		}
	}
}
