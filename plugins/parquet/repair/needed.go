package repair

import (
	"context"

	"github.com/twg-io/twg/plugins/parquet/dirlog"
	"github.com/twg-io/twg/plugins/parquet/disk"
	"github.com/twg-io/twg/plugins/parquet/lanes"
)

// recent is how many of the newest files Needed looks at.
const recent = 16

// Needed reports, at little cost, whether Run has work to do. Old files are the
// first ones, or recent ones if an earlier twg has written since a repair.
func Needed(ctx context.Context, log *dirlog.Log) (bool, error) {
	commits, err := log.Commits(ctx)
	if err != nil {
		return false, err
	}
	if len(commits) > recent {
		commits = append(commits[:1], commits[len(commits)-recent:]...)
	}
	if old, err := anyOld(log, commits); old || err != nil {
		return old, err
	}
	return HasOldLanes(log.Dir())
}

func anyOld(log *dirlog.Log, commits []uint64) (bool, error) {
	for _, n := range commits {
		if old, err := log.NeedsRepair(n); old || err != nil {
			return old, err
		}
	}
	return false, nil
}

// HasOldLanes reports whether _twg is in the form that an earlier twg can use.
func HasOldLanes(dir disk.Dir) (bool, error) {
	if there, err := dir.Exists(lanes.Dir); err != nil || !there {
		return false, err
	}
	sub, err := dir.Sub(lanes.Dir)
	if err != nil {
		return false, err
	}
	defer sub.Close()
	return lanes.HasPlainFiles(sub)
}
