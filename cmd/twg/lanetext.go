package main

import (
	"fmt"
	"strings"

	"github.com/twg-io/twg/host/pipeline"
)

// laneLine tells how a secondary does: what it got live, what it missed, and
// what recovery has left to do.
func laneLine(s pipeline.SecondaryStatus) string {
	var parts []string
	say := func(n int64, what string) {
		if n > 0 {
			parts = append(parts, grouped(n)+" "+what)
		}
	}
	if live := s.Live; live.Follows {
		parts = append(parts, "follows raw")
	} else if live.Name != "" {
		if !live.Open && !live.Closed { // a long rebuild outlasts the lane
			parts = append(parts, "no session")
		}
		parts = append(parts, grouped(live.Delivered)+" live")
		say(live.ShedRows, "shed")
		say(live.GivenUp, "given up")
		say(live.Unflushed, "not flushed")
		say(live.Unanswered, "not answered")
	}
	say(s.Live.SetAside+s.Backlog.SetAside, "set aside")
	if n := s.Backlog.Rebuilt; n > 0 { // of files, these are bytes
		parts = append(parts, groupedCount(n, "position")+" rebuilt")
	}
	recoversOnly := s.Live.Name == ""
	if s.Backlog.Known() {
		say(s.Backlog.Positions, "to rebuild")
		if recoversOnly { // others deliver that, or nobody
			say(s.Backlog.Live, "above the live floor, left to hosts that ingest")
		}
	} else if recoversOnly || s.Backlog.Positions > 0 {
		parts = append(parts, "backlog not known")
	}
	say(s.Backlog.Unrecoverable, "LOST")
	if len(parts) == 0 {
		parts = append(parts, "nothing to rebuild")
	}
	return s.Name + ": " + strings.Join(parts, ", ")
}

// orphanLine is for the end of a run: what is still above the live floor then is another
// host's, or nobody's.
func orphanLine(s pipeline.SecondaryStatus, command string) string {
	return fmt.Sprintf("%s still lacks %s above the live floor; if no other host has their streams, run: %s",
		s.Name, groupedCount(s.Backlog.Live, "position"), command)
}

// unansweredLine explains why recovery hosts will not complete a secondary after this stop.
func unansweredLine(s pipeline.SecondaryStatus, command string) string {
	return fmt.Sprintf("%s is rebuilt from its unanswered rows on once a host reads their streams again; if none will, run: %s", s.Name, command)
}

// laneSummary is what run --json says about a secondary.
type laneSummary struct {
	Name string `json:"name"`
	// Delivered, Shed and GivenUp are rows of the live lane.
	Delivered int64 `json:"delivered"`
	Shed      int64 `json:"shed"`
	GivenUp   int64 `json:"given_up"`
	// Unanswered are rows that it had been sent when the run ended: they are on
	// their way, and rebuilt only once a host has their streams again.
	Unanswered int64 `json:"unanswered"`
	// Rejected are rows that the sink refused for good, live or rebuilt.
	Rejected int64 `json:"rejected"`
	// Rebuilt, Missing, Live and Lost are positions, as recovery saw them last.
	Rebuilt int64 `json:"rebuilt"`
	Missing int64 `json:"missing"`
	Live    int64 `json:"live"`
	Lost    int64 `json:"lost"`
	// Counted is false if Missing, Live and Lost are not known.
	Counted bool     `json:"counted"`
	Targets []string `json:"targets"`
}

func newLaneSummary(s pipeline.SecondaryStatus, targets []string) laneSummary {
	return laneSummary{
		Name: s.Name, Delivered: s.Live.Delivered, Shed: s.Live.ShedRows, GivenUp: s.Live.GivenUp, Unanswered: s.Live.Unanswered, Rejected: s.Live.SetAside + s.Backlog.SetAside,
		Rebuilt: s.Backlog.Rebuilt, Missing: s.Backlog.Positions, Live: s.Backlog.Live, Lost: s.Backlog.Unrecoverable, Counted: s.Backlog.Known(), Targets: targets,
	}
}
