package lane

import "slices"

// suspectAfter is how many sessions must die with the same oldest unanswered batch
// before batches are sent one at a time.
const suspectAfter = 3

// noteSuspect looks for a batch that kills the sink. back holds the pieces that ses
// left unanswered. If the same piece keeps coming first, they are all resent one at
// a time to expose the culprit. l.mu must be held.
func (l *Lane) noteSuspect(ses *session, back []*piece) {
	if len(back) == 0 {
		return
	}
	p := back[0]
	p.sessionsEnded++
	switch {
	case ses.isolating:
		p.culprit = true
	case p.sessionsEnded >= suspectAfter:
		l.isolateUpTo = back[len(back)-1].id
	}
}

// mustWaitForAnswers reports whether the batches in flight must be answered before
// the next is sent. l.mu must be held.
func (l *Lane) mustWaitForAnswers(ses *session) bool {
	return len(ses.sent) > 0 && (ses.isolating || len(l.queue) > 0 && l.queue[0].id <= l.isolateUpTo)
}

// giveUpCulprits gives up the piece that killed the previous session. Call it once
// the next session is open: only then can the old write no longer land. l.mu must be
// held.
func (l *Lane) giveUpCulprits() {
	l.queue = slices.DeleteFunc(l.queue, func(p *piece) bool {
		if p.culprit {
			l.giveUp(p, "the secondary's sessions end when it is sent this batch")
		}
		return p.culprit
	})
}
