package pipeline

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"github.com/twg-io/twg/host/offsetstore"
	"github.com/twg-io/twg/sdk"
)

// findLatecomers lets streams that came after their cohort's first start begin at their earliest
// record. A source knows that start only by its commits, which expire, and go with a deleted topic.
func (s *starter) findLatecomers(ctx context.Context) error {
	s.noteResumedCohorts()
	stored := sync.OnceValues(func() (offsetstore.Incarnations, error) { return s.storedIncarnations(ctx) })
	for i, a := range s.assigned {
		if s.passesCut(i) || !offsetstore.SkipsBacklog(a, s.covered[i]) {
			continue
		}
		known, err := stored()
		if err != nil {
			return fmt.Errorf("look for recreated topics: %w", err)
		}
		if s.owner.resumed[a.Cohort] || known.Recreated(a.Stream) {
			s.assigned[i].Initial = sdk.StartEarliest
			s.log.Warn("start applies only to the first run, which this stream was no part of; reading from its earliest record. To give that up, use twg reset --start latest on this partition alone",
				"stream", a.Stream.String())
		} else if other := known.OtherCluster(a.Stream); other != "" { // skipping a mirror's copies may be intended
			s.log.Warn("the sink knows this topic from another cluster, and start skips its backlog on this one. To read that, use twg reset on the topic",
				"stream", a.Stream.String(), "other_cluster", other)
		}
	}
	return nil
}

// noteResumedCohorts looks only at this host's streams. Another member's may have had their
// first start a moment ago.
func (s *starter) noteResumedCohorts() {
	if s.cfg.storeManaged() {
		return
	}
	for i, a := range s.assigned {
		if name := s.names[i].Stream; a.Cohort != "" && !s.owner.begun[name] && offsetstore.OutlivesCommit(a, name, s.covered[i], s.cursors) {
			s.owner.resumed[a.Cohort] = true
		}
	}
}

// storedIncarnations returns none if the store cannot list its streams.
func (s *starter) storedIncarnations(ctx context.Context) (offsetstore.Incarnations, error) {
	if _, ok := s.store.(sdk.StreamLister); !ok {
		return offsetstore.Incarnations{}, nil
	}
	streams, err := offsetstore.GatedStreams(ctx, s.store)
	if errors.Is(err, errors.ErrUnsupported) {
		s.log.Warn("the sink does not list its streams, so start also applies to a topic that was created anew", "error", err)
		err = nil
	}
	return offsetstore.IncarnationsOf(streams), err
}
