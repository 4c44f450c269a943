package pipeline

import "context"

// closeAll gracefully closes the source and the sinks, giving up when end is done. It
// returns what the gating sink has acknowledged.
func (p *Pipeline) closeAll(ctx, end context.Context, stopReading func()) *comparison {
	p.watchdog.allowForClosing()
	p.reportUncommitted()
	p.secondaries.throttle.lift()
	stopReading()
	close(p.stopSink)
	if p.out.isOpen() {
		p.answerDuring(func() { p.awaitSinkClosed(end) })
	}
	p.reportUnwritten()
	acknowledged := p.assigned.beginComparison()
	finishCheck := p.beginLastCheck(ctx, end, acknowledged) // beside the drain, which a stalled secondary draws out until end
	p.assigned.abandonRevokes()
	p.answerDuring(func() {
		p.secondaries.drain(end)
		p.secondaries.recount(end)
	})
	finishCheck()
	p.final = p.snapshot()
	return acknowledged
}

func (p *Pipeline) awaitSinkClosed(end context.Context) {
	select {
	case <-p.sinkDone:
	case <-end.Done():
	}
}

// answerDuring runs wait off the loop, and answers Status until it returns. Other events
// stay in the mailbox, since they could start new work.
func (p *Pipeline) answerDuring(wait func()) {
	over := make(chan struct{})
	p.wg.Go(func() { defer close(over); wait() })
	for {
		select {
		case reply := <-p.askClosing:
			reply <- p.snapshot()
		case <-over:
			return
		}
	}
}

// reportUnwritten explains a stop that ends without an error, and yet leaves records behind.
func (p *Pipeline) reportUnwritten() {
	if !p.out.empty() && !p.halting() {
		p.log.Warn("the stop does not wait for a sink that is away; what it has not confirmed is read again next time, if the source still has it")
	}
}

func (p *Pipeline) reportUncommitted() {
	if !p.commits.since.IsZero() && !p.halting() {
		p.log.Warn("the source has not taken the last commit; its records are durable", "may_be_read_again", !p.pacesCommits())
	}
}
