package main

import (
	"context"
	"errors"
	"os"
	"time"

	"github.com/twg-io/twg/plugins/zerobus/zerobustest"
)

const (
	zerobusRow      = "kafka-zerobus"
	minZerobusRatio = 0.7
	ofTwg           = ", twg"
	ofBareLoop      = ", bare gRPC loop"

	// deafFor is how long the server does not read.
	deafFor       = 20 * time.Second
	deafGrowth    = "growth of memory while the server does not read"
	deafMemory    = "memory of all processes by then"
	maxDeafGrowth = 8 // MiB
)

var zerobusProgram = program{"twg-plugin-zerobus", "plugins/zerobus"}

func (h *harness) zerobusPair(ctx context.Context, c benchCase, swap bool) (sample, error) {
	fake := &deltaTable{}
	defer fake.close()
	s, out, err := h.inTurn(ctx, c.topic, swap, entrant{ofTwg, twg, fake}, entrant{ofBareLoop, yardstick, fake})
	if err != nil {
		return nil, err
	}
	if out[0] != out[1] {
		return nil, errors.New("wrong result: twg and the bare loop have sent different bytes")
	}
	if h.stalled {
		return s, nil
	}
	h.stalled = true
	return s, h.deafRun(ctx, c, fake, s)
}

// deafRun adds to s what twg's memory does while the server does not read.
func (h *harness) deafRun(ctx context.Context, c benchCase, fake *deltaTable, s sample) error {
	t, err := h.prepare(ctx, twg, fake, c.topic)
	if err != nil {
		return err
	}
	fake.server.Script(deltaName, zerobustest.Script{zerobustest.Accept, zerobustest.Store(1), zerobustest.Pause(deafFor), zerobustest.AckStored, zerobustest.Serve})
	run, watch, err := h.execute(ctx, twg, t)
	if err != nil {
		return err
	}
	end := run.FirstRecordAt.Add(deafFor)
	s[deafGrowth], s[deafMemory] = watch.total.growth(run.FirstRecordAt, end)/(1<<20), watch.total.at(end)/(1<<20)
	_, err = fake.read(ctx, t)
	return errors.Join(err, os.RemoveAll(t.dir))
}

func concludeZerobus(s *scenario) {
	s.show("rows/s", rateFigure+ofTwg, rateFigure+ofBareLoop)
	s.show("s/M", "CPU of the "+roleSource+ofTwg, "CPU of the "+roleHost+ofTwg, "CPU of the "+roleSink+ofTwg, "CPU of the "+roleYardstick+ofBareLoop)
	s.show("MiB", deafMemory)
	s.judge(atLeast("ratio of the rates", s.ratio(rateFigure+ofTwg, rateFigure+ofBareLoop), minZerobusRatio),
		atMost(deafGrowth, s.worst(deafGrowth), maxDeafGrowth, "MiB"))
}
