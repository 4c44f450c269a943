package source

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/twg-io/twg/sdk"
)

// Compression gives a rotation a new inode. Of its stream's name, only the hash of the first
// lines is left, so the sink is asked which of its streams has that.

const recallPatience = 30 * time.Second

// recollection is what is known about first lines. Its keys are streams named by those alone.
type recollection struct {
	stored map[sdk.Stream][]sdk.Recalled
	onDisk map[sdk.Stream]int
	// followed are the elders from before the question: one that is forgotten later may not be in the answer.
	followed map[sdk.Stream]*file
}

func byHead(s sdk.Stream) sdk.Stream {
	s.Incarnation = headOf(s)
	return s
}

// resumeArchives gives the lineages' archives their streams, as far as the sink can tell.
func (s *scanner) resumeArchives(ctx context.Context, lineages []*lineage) {
	known, err := s.recollect(ctx, lineages)
	passing := err != nil && !errors.Is(err, errors.ErrUnsupported) && ctx.Err() == nil
	if passing {
		s.log.Warn("the sink cannot be asked about compressed rotations; they wait for quiet_after, or the next start", "error", err)
		clear(s.series)
	}
	for _, l := range lineages {
		if err == nil {
			s.placeArchives(l, known)
		}
		if p := s.places[l.name]; p != nil {
			p.unasked = passing
		}
		l.review = l.review || passing // nobody is to move what may yet be read
		s.table.addLineage(l)
	}
}

func (s *scanner) recollect(ctx context.Context, lineages []*lineage) (recollection, error) {
	known := recollection{stored: map[sdk.Stream][]sdk.Recalled{}, onDisk: map[sdk.Stream]int{}, followed: s.table.eldersByHead()}
	var heads []string
	for _, l := range lineages {
		for _, head := range l.heads() {
			known.onDisk[head]++
			heads = append(heads, head.Incarnation)
		}
	}
	found, err := s.ask(ctx, heads)
	for _, r := range found {
		known.stored[byHead(r.Stream)] = append(known.stored[byHead(r.Stream)], r)
	}
	return known, err
}

// ask goes on looking at the files meanwhile, since they do not wait for a sink that is away.
func (s *scanner) ask(ctx context.Context, heads []string) (found []sdk.Recalled, err error) {
	asking, cancel := context.WithTimeout(ctx, recallPatience)
	var answer sync.WaitGroup
	answer.Go(func() {
		defer cancel()
		found, err = sdk.Recall(asking, s.events, heads)
	})
	s.lookUntil(ctx, asking)
	answer.Wait()
	return found, err
}

func (s *scanner) lookUntil(ctx, over context.Context) {
	s.asking = true
	defer func(began time.Time) { s.asking, s.asked = false, time.Since(began) }(time.Now())
	for s.idle(over); over.Err() == nil; s.idle(over) {
		if !s.set.Follow {
			continue
		}
		if err := s.lookAround(ctx); err != nil {
			s.fail(ctx, err)
			return
		}
	}
}

func (s *scanner) idle(ctx context.Context) {
	s.pulse.looking.Store(false)
	defer s.pulse.looking.Store(true)
	rest(ctx, s.set.PollInterval)
}

// heads are those of the recent rotations, oldest first, and the log's.
func (l *lineage) heads() (heads []sdk.Stream) {
	for _, a := range l.past {
		if a.head.Incarnation != "" {
			heads = append(heads, a.head)
		}
	}
	if l.live != nil {
		heads = append(heads, byHead(l.live.stream))
	}
	return heads
}

func (t *table) eldersByHead() map[sdk.Stream]*file {
	t.mu.Lock()
	defer t.mu.Unlock()
	found := map[sdk.Stream]*file{}
	for _, elders := range t.elders {
		for _, f := range elders {
			found[byHead(f.stream)] = f
		}
	}
	return found
}
