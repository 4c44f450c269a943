package sink

import (
	"context"
	"log/slog"

	"github.com/twg-io/twg/plugins/parquet/dirlog"
	"github.com/twg-io/twg/plugins/parquet/disk"
	"github.com/twg-io/twg/plugins/parquet/merge"
	"github.com/twg-io/twg/plugins/parquet/repair"
	"github.com/twg-io/twg/sdk"
)

func warnOfDirectory(ctx context.Context, dir merge.Directory, set Settings, role sdk.Role) {
	if role == sdk.RoleGating {
		warnOfVolatility(dir.Log)
	}
	if set.typed() {
		warnOfDamage(ctx, dir.Tables)
	} else {
		warnOfOldFiles(ctx, dir.Log)
	}
}

// warnOfVolatility does not refuse, since a trial may well use such a directory.
func warnOfVolatility(l *dirlog.Log) {
	if why := disk.Volatility(l.Dir()); why != "" {
		slog.Warn("positions are committed for records in a directory that does not last; put dir on a disk or a volume", "dir", l.Path(), "reason", why)
	}
}

// warnOfOldFiles gives advice only: a file that it cannot read is reported by
// whoever needs that file.
func warnOfOldFiles(ctx context.Context, l *dirlog.Log) {
	if needed, _ := repair.Needed(ctx, l); needed {
		slog.Warn("the directory has files of an earlier twg that Spark and some other readers cannot open or filter correctly; they can be repaired while this host runs",
			"command", "twg lake repair "+l.Path())
	}
}
