package source

import (
	"slices"
	"strings"

	"github.com/twg-io/twg/sdk"
)

func (s *scanner) placeArchives(l *lineage, known recollection) {
	for i, a := range l.past {
		l.past[i].familiar = len(known.begun(a.head)) > 0 || known.followed[a.head] != nil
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
	switch begun, elder := known.begun(a.head), known.followed[a.head]; {
	case known.onDisk[a.head] > 1, len(begun) > 1, elder != nil && elder.as != a.archive.as:
	case elder != nil:
		return standIn(elder.stream)
	case len(begun) == 1:
		return s.restIn(a.archive, begun[0])
	case len(known.stored[a.head]) > 0:
		return s.restIn(a.archive, l.likeliest(known.stored[a.head]))
	case slices.ContainsFunc(l.past, func(o ancestor) bool { return (o.familiar || known.stored[o.head] != nil) && a.mayBeAfter(o) }):
		return a.archive
	}
	return nil
}

func (known recollection) begun(head sdk.Stream) []sdk.Recalled {
	return slices.DeleteFunc(slices.Clone(known.stored[head]), func(r sdk.Recalled) bool { return r.Next == 0 })
}

// likeliest picks the empty stream that may have writes on their way. A copy was announced as two, and read as its log's.
func (l *lineage) likeliest(empty []sdk.Recalled) sdk.Recalled {
	if i := slices.IndexFunc(empty, func(r sdk.Recalled) bool { return l.live != nil && sameOrigin(r.Stream, l.live.stream) }); i >= 0 {
		return empty[i]
	}
	return slices.MinFunc(empty, func(a, b sdk.Recalled) int { return strings.Compare(a.Stream.Incarnation, b.Stream.Incarnation) })
}

// restIn lets an archive continue a stream. One that the sink has whole is not expanded.
func (s *scanner) restIn(archive *file, r sdk.Recalled) *file {
	switch {
	case s.table.of(r.Stream) != nil:
		return nil // another log of the topic begins alike
	case archive.archived.Is(r.Next):
		return standIn(r.Stream)
	}
	archive.stream, archive.begun = r.Stream, r.Next > 0
	return archive
}
