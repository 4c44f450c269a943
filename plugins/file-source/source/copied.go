package source

import (
	"context"
	"slices"
	"time"

	"github.com/twg-io/twg/plugins/file-source/content"
	"github.com/twg-io/twg/sdk"
)

// copytruncate leaves a log's lines in a file that twg has never seen, while the sink
// knows them by the log's inode. So a rotation that may be a copy is announced under
// that identity too, and read as the rest of that stream if the sink has begun it.

// addOriginals finds the streams that a lineage's rotations continue if they are copies.
// Of copies that begin alike, only the newest can.
func (s *scanner) addOriginals(l *lineage, newestFirst []rotation) {
	if len(newestFirst) == 0 || s.set.byName() {
		return
	}
	live, err := originAt(s.root.join(l.name))
	if err != nil {
		return // it has gone just now
	}
	var newer []origin
	for _, old := range newestFirst {
		if content.Compressed(old.path) {
			continue
		}
		own, err := originAt(old.path)
		if err != nil {
			continue
		}
		i := slices.IndexFunc(l.past, func(a ancestor) bool { return a.path == old.path })
		if log, ok := logAt(own.born, live, newer); ok && i >= 0 {
			l.past[i].original, l.past[i].copied = s.original(l, l.past[i], log), own.born > live.born
		}
		newer = append(newer, own)
	}
}

// logAt is the file that was the log when a rotation was made: the live one, or else a
// newer rotation. If none is that old, the rotation is no copy, but was the log itself.
func logAt(born int64, live origin, newer []origin) (log origin, ok bool) {
	if live.born <= born {
		return live, true
	}
	for _, o := range newer {
		if o.born <= born && o.born >= log.born {
			log, ok = o, true
		}
	}
	return log, ok
}

// original is nil if another file is read as that stream.
func (s *scanner) original(l *lineage, a ancestor, log origin) *file {
	if a.file == nil || a.file.rotatedOf != l {
		return nil
	}
	id := s.stream(l.name, log.incarnation(headOf(a.file.stream)))
	if s.table.of(id) != nil || l.has(func(f *file) bool { return f.stream == id }) {
		return nil
	}
	f := restOf(id, l.name, a.rotation, a.file.stream.Incarnation)
	f.rotatedOf = l
	return f
}

// restOf is a stream of a log that lies in c, a copy with an incarnation of its own.
func restOf(id sdk.Stream, log string, c rotation, incarnation string) *file {
	return &file{
		stream: id, copy: incarnation, state: resting, as: log, path: c.path,
		seen: c.seen, known: c.seen, since: time.Now(), last: true, final: true,
	}
}

// passCopy ends a stream whose copy lacks what was delivered. It is usual that twg has
// read a busy log further than its copy goes. Anything else is a copy of other lines.
func (p *pass) passCopy(ctx context.Context, tn *turn, short bool) error {
	p.discard(tn)
	if tn.rotatedOf == nil || !tn.rotatedOf.review && !p.table.isMerelyShort(tn, short) {
		p.warnOfUnread(tn.file.as, []string{tn.path})
	}
	return p.end(ctx, tn)
}

// isMerelyShort needs to be told whether an archive is short, which shows only in reading.
func (t *table) isMerelyShort(tn *turn, short bool) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	a := tn.rotatedOf.ancestorOf(tn.file)
	if tn.archived {
		return short && a.copied
	}
	return a.size < tn.from && !tn.rotatedOf.mayBeCopy(*a)
}
