package main

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"time"

	"github.com/twg-io/twg/host/config"
	"github.com/twg-io/twg/host/contract/preview"
)

// Progress is shown this often on a terminal, elsewhere, and there while it stays the same.
const (
	refreshEvery = 250 * time.Millisecond
	lineEvery    = 5 * time.Second
	repeatEvery  = time.Minute
)

// progress shows where running pipelines stand.
type progress struct {
	screen  *screen
	runs    []*pipelineRun
	secrets *config.Secrets
	// log takes the lines where everything on stderr is to be JSON; else nil.
	log    *slog.Logger
	last   []mark
	logged []logged
}

// logged is a pipeline's last line in the log.
type logged struct {
	line string
	at   time.Time
}

// due reports whether line is news or a sign of life, and then notes it.
func (l *logged) due(line string, now time.Time) bool {
	if line == l.line && now.Sub(l.at) < repeatEvery-lineEvery/2 { // ticks come a little early or late
		return false
	}
	*l = logged{line, now}
	return true
}

// run shows progress until ctx ends, and once more then.
func (p *progress) run(ctx context.Context) {
	p.last, p.logged = slices.Repeat([]mark{{at: time.Now()}}, len(p.runs)), make([]logged, len(p.runs))
	every, show := lineEvery, p.logLines
	if p.screen.terminal && p.log == nil {
		every, show = refreshEvery, p.refresh
	}
	for tick := time.Tick(every); ; {
		select {
		case <-tick:
			show()
		case <-ctx.Done():
			clear(p.logged)
			show()
			p.screen.keep()
			return
		}
	}
}

func (p *progress) refresh() { p.screen.show(strings.Join(p.lines(), " | ")) }

func (p *progress) logLines() {
	for i, line := range p.lines() {
		switch {
		case !p.logged[i].due(line, time.Now()):
		case p.log != nil:
			p.log.Info(line)
		default:
			fmt.Fprintln(p.screen, line)
		}
	}
}

func (p *progress) lines() []string {
	lines := make([]string, len(p.runs))
	for i, r := range p.runs {
		s, now := r.pipe.Status(), time.Now()
		line := progressLine(r.Name, s, &p.last[i], now, r.source != nil)
		if n := totalRefused(r.typed.view()); n > 0 {
			line += "; " + grouped(n) + " refused"
		}
		line = withWaits(r.Name, line, r.waits(&s, p.secrets, now), now, p.screen.terminal)
		lines[i] = preview.Printable(p.secrets.Hide(line)) // a topic's name may be one
	}
	return lines
}
