//go:build services

package operator

import (
	"strings"
	"testing"
)

// archived is a world whose log got more lines, and was compressed twice, while twg was stopped.
func archived(t *testing.T, to func(*world) sink, rest, missed string) *world {
	w := newWorld(t, from(logFile, to))
	w.append("app.log", "a\n")
	w.sh(catchUp, 0)
	w.append("app.log", rest)
	w.sh("gzip app.log && mv app.log.gz app.log.2027-01-02.0.gz", 0)
	w.append("app.log", missed)
	w.sh("gzip app.log && mv app.log.gz app.log.2027-01-02.1.gz", 0)
	w.append("app.log", "z\n")
	return w
}

func TestCompressedRotationsAreCaughtUpOnce(t *testing.T) {
	t.Parallel()
	for name, to := range map[string]func(*world) sink{"postgres": table, "parquet": lake} {
		t.Run(name, func(t *testing.T) {
			w := archived(t, to, "b\n", "c\n")
			if said := w.sh(catchUp, 0) + w.sh(catchUp, 0); strings.Contains(said, "rotat") {
				t.Error(said)
			}
			w.want("a b c z")
		})
	}
}

func TestSkipLongLinesInCompressedRotations(t *testing.T) {
	w := archived(t, lake, large+"\nb\n", large+"\nc\n")
	for range 2 {
		w.sh(w.suggested(strings.ReplaceAll(w.sh(catchUp, 1, "max_record_bytes"), "PIPELINE_FILE", "p.hcl"))+" --yes", 0)
	}
	w.sh(catchUp, 0)
	w.want("a b c z")
}

func TestAResetToLatestGivesUpCompressedRotations(t *testing.T) {
	w := archived(t, table, "b\n", "c\n")
	w.sh("twg reset --stream app.log --start latest --yes p.hcl", 0)
	w.append("app.log", "new\n")
	w.sh(catchUp, 0)
	w.want("a new")
}
