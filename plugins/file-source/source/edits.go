package source

import (
	"context"
	"time"

	"github.com/twg-io/twg/plugins/file-source/content"
)

// An export that is overwritten in place often keeps its first lines and its last KiB.
// Only a checksum of all that was delivered tells it from a log that has grown.

// recheckRate is how many bytes of a growing file are read again for each second.
const recheckRate = 1 << 20

func (s *Settings) comparesAll() bool {
	return s.Compare == "all" || s.Compare == "time" || s.Compare == "auto" && (s.byName() || s.Format == "csv" || s.Format == "ndjson" && !s.Follow)
}

// unedited makes sure of that checksum, and has the turn continue it.
func (p *pass) unedited(ctx context.Context, in *content.Reader, tn *turn, now seen) error {
	if !p.set.comparesAll() || in.Compressed() || tn.hasLeft() {
		return nil
	}
	sum := tn.witness.All
	touched := sum.Len > 0 && sum.Age(now.mtime) != 0
	if touched && p.set.Compare == "time" && (tn.witness.Stored || tn.changedInPlace(now)) {
		return errCut
	}
	if sum.Len == 0 || tn.checkIsDue(now) {
		sum = content.Sum{Checked: now.mtime.UnixNano()}
	} else if sum.Age(now.mtime) != 0 {
		p.table.suspect(tn.file) // it may not change again
	}
	if err := in.Extend(ctx, &sum, tn.witness.All.Len); err != nil {
		return notReadable(tn.path, tn.from, err)
	}
	if !sum.Same(tn.witness.All) {
		return errCut
	}
	if touched && tn.witness.Stored && now.size == sum.Len {
		p.log.Warn(`a file was modified, but has only content that was read before, and is not read again; if that is a return to an earlier version, set compare = "time" and touch the file`, "file", tn.path)
	}
	p.out.sum = &sum
	return nil
}

// checkIsDue spaces out the checks of a large file that keeps growing, whose cost would
// otherwise be quadratic.
func (tn *turn) checkIsDue(now seen) bool {
	sum := tn.witness.All
	age := sum.Age(now.mtime)
	waited := int64((age+time.Since(tn.since))/time.Second) >= sum.Len/recheckRate
	return age < 0 || age > 0 && (tn.witness.Stored || tn.changedInPlace(now) || waited)
}

func (tn *turn) changedInPlace(now seen) bool {
	return now.size <= tn.witness.All.Len && !now.mtime.Equal(tn.modified)
}

// hasLeft is true of rotations. Read anew, their lines would come after newer ones.
func (tn *turn) hasLeft() bool {
	return tn.copy != "" || tn.pin != nil || tn.last || tn.rotatedOf != nil
}
