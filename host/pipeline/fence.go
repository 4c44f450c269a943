package pipeline

import (
	"fmt"
	"slices"
	"time"

	"github.com/twg-io/twg/sdk"
)

// maxFences within a minute mean that two hosts are fighting over a stream.
const maxFences = 3

// fenced handles the news that another host has acquired a stream. To keep the two
// from taking it back and forth, the source must prove that it still owns the
// stream, and after maxFences a person has to decide.
func (a *assignments) fenced(run uint64, epoch sdk.Epoch, reason string) {
	st := a.byRun[run]
	if st == nil || st.epoch != epoch {
		return // only a fence against the current epoch counts
	}
	st.fences = recentFences(st.fences)
	if a.cfg.storeManaged() {
		a.endRuns(st)
		a.halt(a.takenOver(st.key, reason))
		return
	}
	if len(st.fences) >= maxFences {
		a.endRuns(st)
		a.halt(fmt.Errorf("stream %s was fenced %d times within a minute: two hosts believe that they own it: this one (%s) and %v. Stop one of them. (%s)",
			st.key, len(st.fences), a.cfg.Owner, st.owners, reason))
		return
	}
	a.log.Warn("fenced; proving ownership before the stream is acquired again", "stream", st.key.String(), "reason", reason)
	st.forgetCut()
	a.restart(st, true)
}

// fencedAtStart handles another host acquiring between our Acquire and our Record.
func (s *starter) fencedAtStart(err error) error {
	if s.cfg.storeManaged() {
		return sdk.Errorf(sdk.KindFatal, "record what the start skips", "%w", s.takenOver(s.names[0].Stream, err.Error()))
	}
	s.proving, s.epochs = true, map[sdk.Stream]sdk.Epoch{}
	if s.fences = recentFences(s.fences); len(s.fences) >= maxFences {
		return sdk.Errorf(sdk.KindFatal, "record what the start skips", "fenced %d times within a minute: two hosts believe that they own %s; stop one of them: %v", len(s.fences), s.names[0].Stream, err)
	}
	return sdk.Errorf(sdk.KindRetryable, "record what the start skips", "%v", err)
}

// recentFences adds a fence to those of the last minute.
func recentFences(fences []time.Time) []time.Time {
	now := time.Now()
	return append(slices.DeleteFunc(fences, func(t time.Time) bool { return now.Sub(t) >= time.Minute }), now)
}

// takenOver is the error for a fence when no server assigns the streams. The sink's
// reason names the new owner.
func (e *env) takenOver(s sdk.Stream, reason string) error {
	return fmt.Errorf("stream %s was taken over: %s. This host (%s) had it before, and no server assigns the streams of a source whose position the sink keeps: "+
		"two hosts must not read the same ones. Leave one of them running. If there is no other, the sink was restored to an older state, or its address has moved to another server: start this one again",
		s, reason, e.cfg.Owner)
}
