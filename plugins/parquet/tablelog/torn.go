package tablelog

import (
	"context"
	"fmt"
	"slices"

	"github.com/twg-io/twg/plugins/parquet/disk"
	"github.com/twg-io/twg/sdk"
)

const (
	startOver    = "restore the whole directory from one backup, or choose another dir"
	adviseRewind = "if this is a copy made while twg wrote, move every file numbered %d or higher out of all its folders, " + logDir +
		" included: twg writes their records again, as far as the source or raw still has them. Otherwise "
)

// checkTorn refuses a directory whose folders end after or before its log, as those of a
// file-by-file copy do. Going on would count the missing rows as held.
func (l *Log) checkTorn(ctx context.Context) error {
	files, err := l.newestFirst() // before the log is read, since others may be writing
	if err != nil {
		return err
	}
	h, err := l.history(ctx)
	if err != nil {
		return err
	}
	holes, err := l.holes(h)
	if err != nil {
		return err
	}
	return ends{h, files, slices.DeleteFunc(holes, func(h hole) bool { return !h.atEnd })}.check(disk.Caveat(l.root))
}

// ends is where the log and the folders end.
type ends struct {
	history
	files   []placedPart // newest first
	missing []hole       // oldest first
}

func (e ends) check(caveat string) error {
	if len(e.files) > 0 && e.files[0].Last > max(e.last, Header.Last) {
		return sdk.Errorf(sdk.KindFatal, "", "%s%s does not come from the log in %s; %s", caveat, e.files[0].path(), logDir, e.advice())
	}
	if len(e.missing) == 0 {
		return nil
	}
	newest := e.missing[len(e.missing)-1]
	return sdk.Errorf(sdk.KindFatal, "", "%s%s, one of its folder's newest files, is missing; %s. To go on without the missing rows, copy %s to that name",
		caveat, newest.path(), e.advice(), newest.blank.path())
}

// advice offers to go back to the last complete commit, where that is safe.
func (e ends) advice() string {
	cut := e.last + 1
	if len(e.missing) > 0 {
		cut = e.missing[0].Last
	}
	splitsMerged := slices.ContainsFunc(e.files, func(p placedPart) bool { return p.First < cut && cut <= p.Last })
	mayLackMore := slices.ContainsFunc(e.missing, func(h hole) bool { return h.unbounded })
	if e.base == 0 || e.base >= cut || splitsMerged || mayLackMore {
		return startOver
	}
	return fmt.Sprintf(adviseRewind, cut) + startOver
}
