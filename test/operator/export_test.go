//go:build services

package operator

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

func TestACorrectedExportOutlastsARetryAndARefill(t *testing.T) {
	w := newTypedWorld(t, "upsert", true)
	source := strings.Replace(logFile(w.world).block, "cluster", "format = \"ndjson\"\nfollow = false\ntimestamp = \"modified\"\ncluster", 1)
	w.blocks = source + w.blocks[strings.Index(w.blocks, "\nrecovery"):]
	w.write("p.hcl", 2, "")
	for day := 1; day <= 5; day++ {
		w.sh(fmt.Sprintf("echo '%s' > a.log && touch -t 2026010%d0000 a.log && %s", order(1, day), day, catchUp), 0)
	}
	w.write("p.hcl", 0, "")
	w.sh("twg refused retry p.hcl", 0, "retried 1 record")
	w.wantAnswer(amountsByID, "1=5")
	w.sql("truncate orders; delete from coverage where stream in (select id from streams where target like '%.orders')")
	w.sh(catchUp, 0)
	w.wantAnswer(amountsByID, "1=5")
}

// Such a run has caught up before the sink's session is open, more often than not.
func TestAnIdleRunStoresItsCursors(t *testing.T) {
	w := newTypedWorld(t, "append", false)
	w.blocks = strings.Replace(logFile(w.world).block, "cluster", "compare = \"all\"\ncluster", 1) + w.blocks[strings.Index(w.blocks, "\nsink"):]
	w.write("p.hcl", 0, "")
	w.append("a.log", order(1, 1)+"\n")
	for day := 1; day <= 7; day++ {
		w.sh(fmt.Sprintf("TZ=UTC touch -t 2026010%d0000 a.log && %s", day, catchUp), 0)
		w.wantAnswer("select encode(substr(token, 18, 8), 'hex') from cursors", fmt.Sprintf("%016x", time.Date(2026, 1, day, 0, 0, 0, 0, time.UTC).UnixNano()))
	}
}
