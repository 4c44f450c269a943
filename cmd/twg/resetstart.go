package main

import (
	"strconv"
	"time"

	"github.com/twg-io/twg/host/pipeline/reset"
	"github.com/twg-io/twg/sdk"
)

// resetStart is what --start says.
type resetStart struct {
	reset.Goal
	position int64 // sdk.NoPosition: the source finds it
}

func parseResetStart(text string, now time.Time) (resetStart, error) {
	if n, err := strconv.ParseUint(text, 10, 48); err == nil {
		return resetStart{reset.Goal{At: sdk.StartEarliest}, int64(n)}, nil
	}
	goal, err := parseResetGoal(text, now)
	return resetStart{goal, sdk.NoPosition}, err
}

func parseResetGoal(text string, now time.Time) (reset.Goal, error) {
	switch t, ok := parseWhen(text, now); {
	case text == "earliest":
		return reset.Goal{At: sdk.StartEarliest}, nil
	case text == "latest":
		return reset.Goal{At: sdk.StartLatest}, nil
	case !ok:
		return reset.Goal{}, usageError("--start %s: write earliest, latest, a position, %s", text, whenForms)
	case t.After(now):
		return reset.Goal{}, usageError("--start %s is in the future; it is now %s. To give up the backlog, write latest", text, now.UTC().Format(time.RFC3339))
	default:
		return reset.Goal{At: sdk.StartTimestamp, TimestampMS: max(t.UnixMilli(), 0)}, nil
	}
}

func (s resetStart) in(o reset.Offer) int64 {
	if s.position != sdk.NoPosition {
		return s.position
	}
	return o.Goal
}

// describe spells out a time, and names the streams that may not reach back to it.
func (s resetStart) describe(in *intervention, offers []reset.Offer) {
	if s.At != sdk.StartTimestamp {
		return
	}
	in.say("Each stream begins at its first record from %s on, or at its end if it has none.", time.UnixMilli(s.TimestampMS).UTC().Format(time.RFC3339Nano))
	for _, o := range offers {
		if o.Goal == o.Earliest && o.Earliest > 0 {
			in.say("%s/%d may not reach back that far: the source has nothing below position %d", o.Stream.Topic, o.Stream.Partition, o.Earliest)
		}
	}
}
