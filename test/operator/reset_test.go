//go:build services

package operator

import (
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

const resetAll = "twg reset --stream '*' p.hcl"

func (w *world) catchUpCalmly() {
	w.t.Helper()
	if out := w.sh(catchUp, 0); strings.Contains(out, "ALARM") {
		w.t.Fatal(out)
	}
}

func TestResetRepeatsAndDeletesWhatItSays(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		setup
		repeats string
	}{
		"topic to postgres, raw first": {from(topic, table, lake), "repeats 2 positions"},
		"file to parquet, raw first":   {from(logFile, lake, table), "repeats 4 positions"},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, c.setup)
			w.source.add("a", "b")
			w.catchUpCalmly()
			w.sh("echo no | "+resetAll+" --delete", 1, "DELETES 2 rows", "the source no longer has", "nothing was changed")
			w.sh("echo yes | "+resetAll, 0, "~1: "+c.repeats, "Nothing is deleted")
			w.catchUpCalmly()
			w.want("a a b b")
			w.sh(resetAll+" --delete --yes", 0, "DELETES 4 rows", "deleted 4 rows")
			w.catchUpCalmly()
			if raw, secondary := w.sinks[0].holds(), w.sinks[1].holds(); raw != "a b" || secondary != "a a a b b b" {
				t.Errorf("raw holds %q, the secondary %q", raw, secondary)
			}
		})
	}
}

func TestResetBeginsWhereItIsTold(t *testing.T) {
	w := newWorld(t, from(topic, lake))
	const reset = "twg reset --stream orders/0 --yes p.hcl"
	w.source.add("a", "b", "c")
	w.expire(1)
	w.sh(reset+" --start 0", 2, "reaches from 1 to 3")
	w.sh(reset+" --start latest", 0, "repeats 0 positions, passes over 2", "reset 1 stream;")
	w.source.add("d")
	w.catchUpCalmly()
	w.want("d")
	w.sh(reset, 0, "at position 1,", "repeats 1 position,")
	w.source.add(large)
	w.sh(w.suggested(w.sh(catchUp, 1, "~2"))+" --yes", 0)
	w.catchUpCalmly()
	w.want("b c d d")
}

func TestResetToATime(t *testing.T) {
	w := newWorld(t, from(topic, lake))
	add := func(partition int32, value string, day int) {
		r := &kgo.Record{Partition: partition, Value: []byte(value), Timestamp: time.Date(2020, 1, day, 0, 0, 0, 0, time.UTC)}
		w.must(w.source.client.ProduceSync(t.Context(), r).FirstErr())
	}
	add(0, "a", 1)
	add(0, "b", 3)
	add(0, "c", 4)
	add(1, "x", 1)
	w.catchUpCalmly()
	w.sh(resetAll+" --yes --start 2020-01-03T02:00:00+02:00", 0, "from 2020-01-03T00:00:00Z on", "orders/0 begins anew at position 1,", "orders/1 begins anew at position 1,")
	w.catchUpCalmly()
	w.want("a b b c c x")
	w.sh(resetAll+" --yes --start 2020-01-01", 0, "repeats 3 positions")
	w.sh(resetAll+" --yes --start 2020-01-02", 0, "repeats 2 positions, passes over 1 not delivered since the last reset")
	w.expire(2)
	w.sh("echo no | "+resetAll+" --start 213504d", 1, "orders/0 may not reach back", "orders/1 begins anew at position 0,")
}

func TestFilesHaveNoTimeToResetTo(t *testing.T) {
	w := newWorld(t, from(logFile, lake))
	w.source.add("a")
	w.catchUpCalmly()
	w.sh(resetAll+" --yes --start yesterday", 2, "files have no time")
	w.catchUpCalmly()
	w.want("a")
}

func TestResetLeavesNoSecondaryBehind(t *testing.T) {
	w := refusing(t, from(topic, table, lake), "a", "bad", "c")
	w.sh(catchUp, 1)
	w.sh(resetAll+" --delete --yes", 1, `"s1" still lacks`)
	w.sh(resetAll+" --start latest --yes", 0)
	w.catchUpCalmly()
	w.want("a c")
}

func TestResetNamesWhatItLeavesOut(t *testing.T) {
	w := newWorld(t, from(logFile, lake))
	w.append("gone.log", "a\n")
	w.append("here.log", "b\nc\n")
	w.catchUpCalmly()
	w.sh("rm gone.log && "+resetAll+" --start 2 --yes", 0, "NOT reset: 1 stream", "such as gone.log/0", "reset 1 stream;")
	w.catchUpCalmly()
	w.want("a b c c")
	w.sh("twg raw prune --below 99 p.hcl && "+resetAll+" --yes", 0, "NOT reset: 1 stream") // a running host may have it
}

func TestResetNamesARotationThatItLeavesOut(t *testing.T) {
	w := newWorld(t, from(logFile, table))
	w.append("app.log", "a\n")
	w.catchUpCalmly()
	w.sh("mv app.log app.log.1 && echo b > app.log", 0)
	w.catchUpCalmly()
	if out := w.sh(resetAll+" --yes && "+resetAll+" --yes", 0, "reset 2 streams"); strings.Contains(out, "NOT reset") {
		t.Error(out)
	}
	w.sh("rm app.log.1 && "+resetAll+" --delete --yes", 0, "NOT reset: 1 stream", "such as app.log/0", "deleted 1 row")
	w.catchUpCalmly()
	w.want("a b")
	if out := w.sh("twg raw prune --below 99 p.hcl && "+resetAll+" --yes", 0); strings.Contains(out, "NOT reset") {
		t.Error(out)
	}
}

func TestResetRepeatsARotatedFile(t *testing.T) {
	w := newWorld(t, from(logFile, lake))
	w.append("app.log", "a\nb\n")
	w.catchUpCalmly()
	w.sh("mv app.log app.log.1 && echo c >app.log && "+resetAll+" --delete --yes", 0, "repeats 4 positions", "deleted 2 rows")
	w.catchUpCalmly()
	w.want("a b c")
}

func TestResetLooksPastALineThatIsTooLong(t *testing.T) {
	w := newWorld(t, from(logFile, lake))
	w.source.add("a", strings.Repeat("x", 5<<20), "b")
	w.sh(resetAll+" --start latest --yes", 0)
	w.source.add("c")
	w.catchUpCalmly()
	w.want("c")
}
