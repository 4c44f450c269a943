package source

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"slices"
	"strings"

	"github.com/twg-io/twg/sdk"
)

const waitFiles = "files"

// unusable implements visitor.
func (s *scanner) unusable(name string, why error) error {
	if errors.Is(why, errDangling) { // usual for a moment in each rotation
		s.dangling = "; " + why.Error()
		return nil
	}
	if _, passes := passingOf(why); passes && !s.set.Follow && !errors.Is(why, fs.ErrPermission) {
		return why // there is no later look that would find the file
	}
	if _, known := s.odd[name]; !known {
		s.log.Warn("a name that matches is left out", "error", why)
	}
	s.odd[name], s.oddity = s.look, why
	return nil
}

// explainNothing sees to it that a host without streams ends, or knows why it waits.
func (s *scanner) explainNothing() error {
	s.tellNothing()
	switch op := "list files of " + s.set.Path; {
	case !s.table.empty():
		sdk.DoneWaiting(waitFiles)
	case s.count == 0 && s.oddity != nil && (!s.set.Follow || s.root.dir != s.set.Path):
		return sdk.Errorf(sdk.KindFatal, op, "%w", s.oddity)
	case s.set.Follow:
		sdk.Waiting(sdk.Wait{Key: waitFiles, Reason: s.whyNothing()})
	case s.count == 0:
		return sdk.Errorf(sdk.KindFatal, op, "none matches %q, and with follow = false none is waited for%s", s.set.Pattern, s.dangling)
	default:
		// A host ends when its streams have ended, so it gets one without records.
		s.log.Info("there is nothing to read: the files that match are empty or left out", "files", s.count)
		name := slices.Min(slices.Collect(maps.Keys(s.places)))
		s.table.add(&file{stream: s.stream(strings.ToValidUTF8(name, "?"), "empty"), path: s.root.join(name), placeholder: true})
	}
	return s.checkTopic()
}

// checkTopic keeps a sample from waiting for a topic that no later look can bring.
func (s *scanner) checkTopic() error {
	wanted := s.limits.OnlyTopic
	if wanted == "" || !s.limits.CommitsNothing || s.set.Follow {
		return nil
	}
	if topics := s.table.topics(); len(topics) > 0 && !slices.Contains(topics, wanted) {
		return sdk.Errorf(sdk.KindFatal, "list files of "+s.set.Path, "no file with records has the topic %q; topics look like %q", wanted, slices.Min(topics))
	}
	return nil
}

func (t *table) topics() (names []string) {
	t.locked(func() {
		for s := range t.streams {
			names = append(names, s.Topic)
		}
	})
	return names
}

func (s *scanner) whyNothing() string {
	switch pattern := strings.Join(s.root.pattern, "/"); {
	case s.count > 0:
		return fmt.Sprintf("no file that matches %q in %s has a complete, readable record yet", pattern, s.root.dir)
	case s.oddity != nil:
		return s.oddity.Error()
	default:
		return fmt.Sprintf("no file matches %q in %s%s", pattern, s.root.dir, s.dangling)
	}
}

func (t *table) empty() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return len(t.streams) == 0
}
