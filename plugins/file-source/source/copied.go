package source

import (
	"context"
	"slices"
	"time"

	"github.com/twg-io/twg/plugins/file-source/content"
)

// copytruncate leaves a log's lines in a file that twg has never seen, while the sink
// knows them by the log's inode. So a rotation that may be a copy is announced under
// that identity too, and read as the rest of that stream if the sink has begun it.

// copiedFrom returns, for each of a log's rotations, the file that was the log when the
// rotation was made, if it is a copy. A copy is younger than the log, while a
// renamed file is older, and was the log before.
func copiedFrom(path string, newestFirst []rotation) map[string]origin {
	sources := map[string]origin{}
	log, err := originAt(path)
	if err != nil {
		return nil // it has gone just now
	}
	for _, old := range newestFirst {
		switch own, err := originAt(old.path); {
		case err != nil, content.Compressed(old.path):
		case own.born < log.born:
			log = own
		default:
			sources[old.path] = log
		}
	}
	return sources
}

// addOriginals finds the streams that a lineage's rotations continue if they are copies.
// Of copies that begin alike, only the newest can.
func (s *scanner) addOriginals(l *lineage, sources map[string]origin) {
	for i, a := range slices.Backward(l.past) {
		from, ok := sources[a.path]
		if !ok || a.file == nil || a.file.rotatedOf != l {
			continue
		}
		id := s.stream(l.name, from.incarnation(headOf(a.file.stream)))
		if s.table.of(id) == nil && !l.has(func(f *file) bool { return f.stream == id }) {
			l.past[i].original = &file{
				stream: id, copy: a.file.stream.Incarnation, state: resting, as: l.name, path: a.path,
				seen: a.seen, known: a.seen, since: time.Now(), last: true, final: true, rotatedOf: l,
			}
		}
	}
}

// passCopy ends a stream whose copy lacks what was delivered. Either twg has read the
// log further than the copy goes, or it is a copy of something else.
func (p *pass) passCopy(ctx context.Context, tn *turn) error {
	p.discard(tn)
	p.warnOfUnread(tn.file.as, []string{tn.path})
	return p.end(ctx, tn)
}
