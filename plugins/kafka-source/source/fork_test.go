package source

import (
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/twg-io/twg/sdk"
)

// threeEpochs has ten records in each of the epochs 0 to 2. A record's timestamp is 1000 plus its offset.
func threeEpochs(t *testing.T) *broker {
	b := newBroker(t, kfake.NumBrokers(1))
	b.create(1, "t", nil)
	for at := range int64(30) {
		if at > 0 && at%10 == 0 {
			b.moveLeader("t")
		}
		b.produce(&kgo.Record{Topic: "t", Timestamp: time.UnixMilli(1000 + at)})
	}
	return b
}

var allThree = history{{0, 0}, {1, 10}, {2, 20}}

func resume(t *testing.T, b *broker, position int64, p past) (*host, *linesOf) {
	h, said := newHost(t), new(linesOf)
	h.start, h.commit, h.extraLog = false, false, said
	h.open(b.settings("g", "t")).until("a stream", func() bool { return len(h.assigned) == 1 })
	if err := h.startAs(sdk.Start{Stream: h.assigned[0].Stream, Run: newRun(), Position: position, Cursor: p.token()}); err != nil {
		t.Fatal(err)
	}
	return h, said
}

func TestCursorsGainLandmarks(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		position int64
		from     past
		cursors  int
		want     string
	}{
		"from the start":     {0, past{}, 3, `[[0,0],[1,10],[2,20]],"landmarks":[[0,1000],[10,1010],[20,1020]]`},
		"after an upgrade":   {25, past{epochs: allThree}, 1, `[[0,0],[1,10],[2,20]],"landmarks":[[25,1025]]`},
		"idle at an upgrade": {30, past{allThree, landmarks{{10, 1010}}}, 1, `[[0,0],[1,10],[2,20]],"landmarks":[[10,1010],[29,1029]]`},
		"at an idle end":     {30, past{}, 1, `[[2,29]],"landmarks":[[29,1029]]`},
		"below a former one": {25, past{allThree, landmarks{{10, 1010}, {25, 7}}}, 1, `[[0,0],[1,10],[2,20]],"landmarks":[[10,1010],[25,1025]]`},
	} {
		t.Run(name, func(t *testing.T) {
			h, _ := resume(t, threeEpochs(t), c.position, c.from)
			h.untilRows(int(30 - c.position))
			h.until("the cursors", func() bool { return len(h.cursors) == c.cursors })
			if got, want := string(h.lastCursor()), `{"twg":1,"epochs":`+c.want+`}`; got != want {
				t.Errorf("cursor %s, want %s", got, want)
			}
		})
	}
}

func TestALogThatReusesAnEpoch(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		position int64
		read     past
		fork     int64
	}{
		"it is longer":             {25, past{allThree, landmarks{{0, 1000}, {10, 1010}, {20, 7}}}, 20},
		"it is as long":            {30, past{allThree, landmarks{{10, 1010}, {20, 7}}}, 20},
		"it is shorter":            {35, past{allThree, landmarks{{10, 1010}, {20, 7}}}, 20},
		"it lacks the landmark":    {35, past{allThree, landmarks{{10, 1010}, {33, 7}}}, 20},
		"it lacks the only one":    {35, past{history{{2, 34}}, landmarks{{34, 7}}}, 0},
		"it lacks the whole epoch": {35, past{history{{1, 10}, {2, 30}}, landmarks{{30, 7}}}, 30},
		"it was only cut":          {35, past{allThree, landmarks{{20, 1020}}}, 30},
		"it reuses two":            {25, past{allThree, landmarks{{0, 1000}, {10, 7}, {20, 7}}}, 10},
		"its epoch began sooner":   {25, past{history{{1, 10}, {2, 23}}, landmarks{{10, 1010}, {23, 7}}}, 20},
		"its epoch began later":    {25, past{history{{1, 10}, {2, 17}}, landmarks{{10, 1010}, {17, 7}}}, 17},
		"nothing shared is known":  {25, past{allThree, landmarks{{20, 7}}}, 0},
	} {
		t.Run(name, func(t *testing.T) {
			b := threeEpochs(t)
			answerFetches(b, 35, -1, func(resp *kmsg.FetchResponse) error {
				resp.Topics[0].Partitions[0].DivergingEpoch = kmsg.FetchResponseTopicPartitionDivergingEpoch{Epoch: 2, EndOffset: 30}
				return nil
			})
			h, _ := resume(t, b, c.position, c.read)
			h.until("a gap", func() bool { return len(h.gaps) == 1 })
			if g := h.gaps[0]; g.Wanted != c.position || g.Available != c.fork || (g.Cause == sdk.GapDiverged) != (c.fork > 0) || h.count() > 0 {
				t.Errorf("gap %+v and %d rows, want a fork at %d", g, h.count(), c.fork)
			}
		})
	}
}

// answerFetches counts the fetches of an offset, and has change answer so many of them; -1: all.
func answerFetches(b *broker, offset int64, times int32, change func(*kmsg.FetchResponse) error) *atomic.Int32 {
	asked := new(atomic.Int32)
	b.ControlKey(int16(kmsg.Fetch), func(r kmsg.Request) (kmsg.Response, error, bool) {
		b.KeepControl()
		req := r.(*kmsg.FetchRequest)
		if req.Topics[0].Partitions[0].FetchOffset != offset || asked.Add(1) > times && times >= 0 {
			return nil, nil, false
		}
		resp := emptyFetch(req, 30).(*kmsg.FetchResponse)
		return resp, change(resp), true
	})
	return asked
}
