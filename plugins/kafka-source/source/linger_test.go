package source

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twg-io/twg/plugins/kafka-source/recordbatch"
	"github.com/twg-io/twg/sdk"
)

// frameLog is a host that notes when each frame comes.
type frameLog struct {
	rowLog
	began time.Time
	at    []int64 // milliseconds
}

func (l *frameLog) Batch(_ context.Context, b *sdk.Batch) error {
	l.at = append(l.at, time.Since(l.began).Milliseconds())
	b.Release()
	return nil
}

func TestWhenFramesAreSent(t *testing.T) {
	for name, c := range map[string]struct{ arrivals, want []int64 }{
		"after a pause at once":                {[]int64{0, 50, 55}, []int64{0, 50, 55}},
		"the rest of a burst together":         {[]int64{0, 1, 2, 3}, []int64{0, 4}},
		"a steady trickle does not put it off": {[]int64{0, 3, 5, 7, 9, 11, 13, 15}, []int64{0, 4, 8, 12, 16}},
	} {
		synctest.Test(t, func(t *testing.T) {
			if got := framesAfter(t, c.arrivals); !slices.Equal(got, c.want) {
				t.Errorf("%s: frames at %v ms, want %v", name, got, c.want)
			}
		})
	}
}

// framesAfter gives a sender one more position of a partition at each of the milliseconds.
func framesAfter(t *testing.T, arrivals []int64) []int64 {
	host, chunks, x := &frameLog{began: time.Now()}, make(chan chunk), &run{}
	s := &sender{table: newTable(), events: host, limits: sdk.DefaultLimits, expand: recordbatch.NewDecompressor(1)}
	ctx, cancel := context.WithTimeout(t.Context(), time.Second)
	defer cancel()
	go func() {
		for i, ms := range arrivals {
			pause(ctx, time.Until(host.began.Add(time.Duration(ms)*time.Millisecond)))
			chunks <- chunk{parts: []part{{run: x, next: int64(i + 1)}}}
		}
	}()
	s.run(ctx, chunks)
	return host.at
}
