package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"sync"
)

// side is one of several hosts that run at the same time.
type side struct {
	build build
	// scraped: it has an admin endpoint, which is asked for metrics.
	scraped      bool
	task, filler task
	databases    []*database // of its own, on the shared server
	outcome      outcome
	scrapes      int
	err          error
}

// together runs the sides at the same time, on the same processors, broker and
// database server: whatever the machine does, it does to all. Then it verifies
// what they wrote and removes it. The first is started first.
func (h *harness) together(ctx context.Context, c benchCase, sides ...*side) error {
	defer func() {
		for _, s := range sides {
			s.close()
		}
	}()
	for i, s := range sides {
		if err := s.prepare(ctx, h, c, fmt.Sprintf("side_%d", i+1)); err != nil {
			return err
		}
	}
	h.runAll(ctx, sides)
	for _, s := range sides {
		if err := s.verify(ctx); err != nil {
			return fmt.Errorf("%s, left in %s: %w", s.build.name, s.task.dir, err)
		}
		if s.outcome.output.ids != sides[0].outcome.output.ids {
			return fmt.Errorf("wrong result: record ids of %s and %s differ", sides[0].build.name, s.build.name)
		}
	}
	return nil
}

// runAll starts a side that has ended again, over the same records into another
// place, until all have ended once: else the last would have the machine to
// itself at its end, and come off better than it is.
func (h *harness) runAll(ctx context.Context, sides []*side) {
	filling, stop := context.WithCancel(ctx)
	defer stop()
	var once, all sync.WaitGroup
	for _, s := range sides {
		once.Add(1)
		all.Go(func() {
			s.measure(ctx, h)
			once.Done()
			s.fill(filling, h)
		})
	}
	once.Wait()
	stop()
	all.Wait()
}

// prepare gives the side a group, a directory and a place of its own, and its
// filler others.
func (s *side) prepare(ctx context.Context, h *harness, c benchCase, name string) error {
	for _, x := range []struct {
		t    *task
		name string
	}{{&s.task, name}, {&s.filler, name + "_filler"}} {
		p, err := s.place(ctx, h, c, x.name)
		if err != nil {
			return err
		}
		if *x.t, err = h.prepare(ctx, s.contender(nil), p, c.topic); err != nil {
			return err
		}
	}
	return nil
}

// place is a directory inside the task's own, or a table in a database of that
// name.
func (s *side) place(ctx context.Context, h *harness, c benchCase, name string) (place, error) {
	if c.sink != postgresSink {
		return h.place(c), nil
	}
	d, err := h.database.fresh(ctx, name)
	if err != nil {
		return nil, err
	}
	s.databases = append(s.databases, d)
	return rawTable{d}, nil
}

func (s *side) close() {
	for _, d := range s.databases {
		_ = d.conn.Close(context.Background())
	}
}

func (s *side) measure(ctx context.Context, h *harness) {
	var look scraper
	x := s.contender(&look)
	sum, watch, err := h.execute(ctx, x, s.task)
	look.work.Wait() // it ends with the run
	if err == nil {
		s.outcome, err = measureRun(x, sum, watch, s.task.records())
	}
	s.scrapes, s.err = look.count, err
}

// fill keeps the machine as busy as before, until ctx ends.
func (s *side) fill(ctx context.Context, h *harness) {
	if s.err != nil || ctx.Err() != nil {
		return
	}
	var look scraper
	_, _, _ = h.execute(ctx, s.contender(&look), s.filler) // it is made to end in the middle
	look.work.Wait()
}

func (s *side) verify(ctx context.Context) error {
	if s.err != nil {
		return s.err
	}
	var err error
	if s.outcome.output, err = s.task.place.read(ctx, s.task); err != nil {
		return err
	}
	return errors.Join(checkCommitted(ctx, s.task), os.RemoveAll(s.task.dir), os.RemoveAll(s.filler.dir))
}

// contender is the side's host; look asks it for metrics, if it is to be asked.
func (s *side) contender(look *scraper) contender {
	if !s.scraped {
		return s.build.host()
	}
	return contender{s.build.name, roleHost, func(ctx context.Context, t task) (*exec.Cmd, error) {
		return look.command(ctx, s.build, t)
	}}
}

// What a run of a side shows.
const (
	rateFigure   = "rate"
	cpuFigure    = "CPU of host and plugins"
	hostFigure   = "CPU of the host"
	sourceFigure = "CPU of the source"
	sinkFigure   = "CPU of the sink"
)

// figures are the rate in records a second, and CPU in seconds per million
// records.
func (s *side) figures() sample {
	per := func(role string) float64 { return s.outcome.cpu[role] * 1e6 / float64(s.task.records()) }
	host, source, sink := per(roleHost), per(roleSource), per(roleSink)
	return sample{
		rateFigure: s.outcome.rowsPerSecond, cpuFigure: host + source + sink,
		hostFigure: host, sourceFigure: source, sinkFigure: sink,
	}
}
