package pipeline

import (
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"time"

	"github.com/twg-io/twg/sdk"
)

// ErrTopicsAbsent means that a run with UntilCaughtUp could not catch up because a
// topic is missing. Everything else is durable and committed.
var ErrTopicsAbsent = errors.New("some topics are missing")

// absentGrace is how long topics must have been absent before UntilCaughtUp gives
// up on them: a broker may not know yet of a topic that was just created.
const absentGrace = 2 * time.Second

// topics holds the source's latest report on the topics it should read.
type topics struct {
	list []sdk.Topic
	// withdrawn have become absent. They fail UntilCaughtUp even after the source has given them up.
	withdrawn []sdk.Topic
	// absentSince and pendingSince are zero while no topic is in that state. A topic
	// that is only partly pending does not count: another host reads that part.
	absentSince, pendingSince time.Time
	lastLogged                string
}

func (t *topics) update(list []sdk.Topic) {
	t.noteWithdrawn(list)
	t.list = list
	trackSince(&t.absentSince, t.any(sdk.TopicAbsent))
	trackSince(&t.pendingSince, slices.ContainsFunc(list, t.isPending))
}

func (t *topics) noteWithdrawn(next []sdk.Topic) {
	for _, x := range next {
		if isAbsent(x) && hasPresent(t.list, x.Name) {
			t.withdrawn = append(t.withdrawn, x)
		}
	}
	t.withdrawn = slices.DeleteFunc(t.withdrawn, func(x sdk.Topic) bool { return hasPresent(next, x.Name) })
}

func hasPresent(list []sdk.Topic, name string) bool {
	return slices.ContainsFunc(list, func(x sdk.Topic) bool { return x.Name == name && !isAbsent(x) })
}

// isPending reports whether none of the topic is readable yet.
func (t *topics) isPending(x sdk.Topic) bool {
	return x.Presence == sdk.TopicPending &&
		!slices.ContainsFunc(t.list, func(y sdk.Topic) bool { return y.Name == x.Name && y.Presence == sdk.TopicThere })
}

func isAbsent(x sdk.Topic) bool { return x.Presence == sdk.TopicAbsent }

// trackSince keeps since at the time a condition became true, or zero while it is false.
func trackSince(since *time.Time, condition bool) {
	switch {
	case !condition:
		*since = time.Time{}
	case since.IsZero():
		*since = time.Now()
	}
}

func (t *topics) any(p sdk.Presence) bool {
	return slices.ContainsFunc(t.list, func(x sdk.Topic) bool { return x.Presence == p })
}

// noneReadable reports whether no stream can be expected.
func (t *topics) noneReadable() bool {
	return len(t.list) > 0 && !slices.ContainsFunc(t.list, func(x sdk.Topic) bool { return x.Presence == sdk.TopicThere && !x.ReadElsewhere })
}

// doneWaiting reports whether a run that has caught up with its streams may end,
// and with which error.
func (t *topics) doneWaiting(log *slog.Logger) (bool, error) {
	if wait := t.pending(); wait != "" {
		if wait != t.lastLogged {
			log.Info("caught up with what this host has; waiting for the rest", "for", wait)
		}
		t.lastLogged = wait
		return false, nil
	}
	err := t.absent()
	return err == nil || time.Since(t.absentSince) >= absentGrace, err
}

// pending lists the topics that are being waited for, if any.
func (t *topics) pending() string {
	var parts []string
	for _, x := range t.list {
		if x.Presence == sdk.TopicPending {
			parts = append(parts, fmt.Sprintf("topic %q: %s", x.Name, x.Reason))
		}
	}
	return strings.Join(parts, "; ")
}

// absent returns an error that names the missing topics, or nil.
func (t *topics) absent() error {
	var parts []string
	givenUp := slices.DeleteFunc(slices.Clone(t.withdrawn), func(x sdk.Topic) bool { return slices.Contains(t.list, x) })
	for _, x := range slices.Concat(t.list, givenUp) {
		if x.Presence == sdk.TopicAbsent {
			parts = append(parts, fmt.Sprintf("topic %q cannot be read: %s", x.Name, x.Reason))
		}
	}
	if parts == nil {
		return nil
	}
	return fmt.Errorf("%w: %s", ErrTopicsAbsent, strings.Join(parts, "; "))
}

// maxTopicsListed bounds how many topics a status names.
const maxTopicsListed = 5

// describe lists the matching topics and why they cannot be read.
func (t *topics) describe(matches func(sdk.Topic) bool) string {
	var parts []string
	n := 0
	for _, x := range t.list {
		if !matches(x) {
			continue
		}
		if n++; n <= maxTopicsListed {
			parts = append(parts, fmt.Sprintf("topic %q cannot be read: %s", x.Name, x.Reason))
		}
	}
	if n > maxTopicsListed {
		parts = append(parts, fmt.Sprintf("and %d more", n-maxTopicsListed))
	}
	return strings.Join(parts, "; ")
}
