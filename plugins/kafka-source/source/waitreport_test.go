package source

import (
	"fmt"
	"testing"
	"time"

	"github.com/twg-io/twg/sdk"
)

func TestOverlappingTransactionsAreNotOneLongWait(t *testing.T) {
	for name, c := range map[string]struct {
		kind    string
		lasting []wait
		ends    int
	}{
		"transactions overlap": {kind: waitTransaction, ends: 3},
		"one of them hangs":    {kind: waitTransaction, lasting: []wait{{since: time.Unix(0, 0)}}},
		"fetches fail in turn": {kind: waitFetch},
	} {
		ends, waiting, told := 0, false, map[string]toldWait{}
		host := waitListener{func(sdk.Wait) { waiting = true }, func(string) { ends, waiting = ends+1, false }}
		for second := int64(0); second <= 210; second += 10 {
			latest := wait{reason: fmt.Sprint(second), since: time.Unix(second, 0)}
			host.update(told, map[string][]wait{c.kind: append(c.lasting, latest)})
		}
		if ends != c.ends || !waiting {
			t.Errorf("%s: the wait ended %d times, want %d; still waiting: %t", name, ends, c.ends, waiting)
		}
	}
}
