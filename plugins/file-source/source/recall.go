package source

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/twg-io/twg/sdk"
)

// Compression gives a rotation a new inode. Of its stream's name, only the hash of the first
// lines is left, so the sink is asked which of its streams has that.

const (
	// No file is looked at while the sink is asked.
	firstRecall = 30 * time.Second
	laterRecall = 5 * time.Second
)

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
		s.places[l.name].unasked = passing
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

func (s *scanner) ask(ctx context.Context, heads []string) ([]sdk.Recalled, error) {
	patience := laterRecall
	if s.look == 1 {
		patience = firstRecall
	}
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	s.pulse.looking.Store(false) // the file system is not to blame
	defer s.pulse.looking.Store(true)
	return sdk.Recall(ctx, s.events, heads)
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

func (s *scanner) placeArchives(l *lineage, known recollection) {
	for i, a := range l.past {
		l.past[i].familiar = len(known.stored[a.head]) > 0 || known.followed[a.head] != nil
	}
	for i, a := range slices.Backward(l.past) {
		if a.archive != nil {
			s.placeArchive(l, &l.past[i], known)
		}
	}
}

func (s *scanner) placeArchive(l *lineage, a *ancestor, known recollection) {
	if a.file = s.streamIn(l, *a, known); a.file == nil {
		return
	}
	a.copied = l.live != nil && sameOrigin(a.file.stream, l.live.stream)
	if a.file == a.archive {
		a.file.rotatedOf = l
		s.pins.keepIfSpare(a.file)
	}
}

// streamIn is nil for an archive that may be another's twin, or is older than all that the sink has.
func (s *scanner) streamIn(l *lineage, a ancestor, known recollection) *file {
	switch stored, elder := known.stored[a.head], known.followed[a.head]; {
	case known.onDisk[a.head] > 1, len(stored) > 1, elder != nil && elder.as != a.archive.as:
	case elder != nil:
		return standIn(elder.stream)
	case len(stored) == 1:
		return s.restIn(a.archive, stored[0])
	case slices.ContainsFunc(l.past, func(o ancestor) bool { return o.familiar && a.mayBeAfter(o) }):
		return a.archive
	}
	return nil
}

// restIn lets an archive continue a stream. One that the sink has whole is not expanded.
func (s *scanner) restIn(archive *file, r sdk.Recalled) *file {
	switch {
	case s.table.of(r.Stream) != nil:
		return nil // another log of the topic begins alike
	case archive.archived.Is(r.Next):
		return standIn(r.Stream)
	}
	archive.stream, archive.begun = r.Stream, true
	return archive
}
