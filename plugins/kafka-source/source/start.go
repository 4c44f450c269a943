package source

import (
	"cmp"
	"slices"
	"time"

	"github.com/twg-io/twg/sdk"
)

// initial reads the setting "start"; false: it is none of its forms.
func (s *Settings) initial() (at sdk.StartAt, timestampMS int64, ok bool) {
	switch s.Start {
	case "earliest":
		return sdk.StartEarliest, 0, true
	case "latest":
		return sdk.StartLatest, 0, true
	}
	for _, layout := range []string{time.RFC3339, time.DateOnly} {
		if t, err := time.Parse(layout, s.Start); err == nil && t.UnixMilli() >= 0 {
			return sdk.StartTimestamp, t.UnixMilli(), true
		}
	}
	return sdk.StartEarliest, 0, false
}

func (s *Settings) checkStart() (d sdk.Diagnostics) {
	switch at, ms, ok := s.initial(); {
	case !ok:
		d.Errorf("start", "Not a place to start", `Write "earliest", "latest", a time with its zone like "2026-03-01T08:00:00Z", or a day (UTC) like "2026-03-01".`)
	case at == sdk.StartLatest && s.TopicPattern != "" && s.storeManaged() && !slices.Contains(s.Partitions, allPartitions):
		d.Errorf("start", `Start "latest" with a pattern and no group`, "Records of a topic that is created while twg is stopped would be left out. Use a group, or set start to a time.")
	case ms > time.Now().UnixMilli():
		d = append(d, sdk.Diagnostic{Severity: sdk.SeverityWarning, Path: []string{"start"}, Summary: "Start in the future",
			Detail: "A partition that has no record from that time on begins at its end; twg does not wait for the time to come."})
	}
	return d
}

// partsAtFirst is how many partitions the stream's topic had when reading
// began: none if it came later. Without a group that is known only since this
// source was opened. The caller holds announcing.
func (r *reader) partsAtFirst(id sdk.Stream, held committedOffsets, count int) int {
	atOpen, known := r.firstParts[id.Topic]
	switch {
	case r.wasRecreated(id.Topic), known && atOpen == 0:
		return 0
	case r.set.storeManaged():
		return atOpen
	case r.set.TopicPattern != "" && (!known || held.onlyOfOthers(id.Topic)):
		return 0
	}
	return held.firstParts(id, count)
}

// onlyOfOthers reports whether twg has read topics as this group, but not this one.
func (c committedOffsets) onlyOfOthers(topic string) (others bool) {
	for p, o := range c {
		if p.topic == topic {
			return false
		}
		others = others || o.meta.Version != 0
	}
	return others
}

// assignment says what the group knows about a stream. A partition that was
// added after the group's first run, also with a topic that was created anew,
// begins at its first record whatever start says: nobody decided to leave its
// records out.
func (r *reader) assignment(p partition, id sdk.Stream, held committedOffsets, parts int) sdk.Assignment {
	a := sdk.Assignment{Stream: id, Committed: sdk.NoPosition, Initial: sdk.StartEarliest}
	if o, ok := held[p]; ok {
		a.Committed = o.position
		if !o.adopted { // else the host takes it for an offset that was set by hand
			a.CommittedIncarnation, a.Marked = o.meta.incarnation(id.Incarnation), o.meta.Version != 0
		}
		r.logForeign(id, o)
	}
	if int(p.num) < parts {
		a.Initial, a.TimestampMS, _ = r.set.initial()
	}
	if a.Committed == sdk.NoPosition && len(r.set.AdoptOffsets) > 0 && !r.set.storeManaged() {
		r.startUnadopted(&a)
	}
	if asked, denied := r.keptOutSince(id.Topic); denied && a.Initial == sdk.StartLatest { // its end then is not known
		a.Initial, a.TimestampMS = sdk.StartTimestamp, asked.UnixMilli()
	}
	if a.Initial != sdk.StartEarliest {
		a.Cohort = cmp.Or(r.set.TopicPattern, id.Topic)
	}
	return a
}
