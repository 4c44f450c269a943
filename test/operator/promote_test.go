//go:build services

package operator

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// rearrange writes the pipeline anew with these sinks, of which the first gates.
func (w *world) rearrange(sinks ...sink) {
	text, role := "pipeline \"p\" {\n"+w.source.block+"\n", "role = \"primary-raw\"\ndurable = true"
	for i, k := range sinks {
		text += fmt.Sprintf("sink %q \"s%d\" {\n%s\nconfig {\n%s\n}\n}\n", k.plugin, i, role, k.config)
		role = `role = "secondary"`
	}
	w.sinks = sinks
	w.must(os.WriteFile(filepath.Join(w.dir, "p.hcl"), []byte(text+"}\n"), 0o600))
}

func TestASocketKeepsItsNumbersWhenASecondaryIsPromoted(t *testing.T) {
	w := newWorld(t, from(sender, table, table))
	w.source.add("a", "b")
	w.sh(catchUp, 0)
	w.rearrange(w.sinks[1], lake(w))
	w.source.add("c", "d", "e")
	w.sh(catchUp, 0)
	w.want("a b c d e")
}

func TestAPromotedSecondaryPassesOnWhatHasExpired(t *testing.T) {
	w := newWorld(t, from(topic, table, table))
	w.source.add("a", "b")
	w.sh("twg reset --stream orders --yes p.hcl && "+catchUp, 0)
	w.source.add("c")
	w.expire(2)
	w.rearrange(w.sinks[1], lake(w))
	w.sh(catchUp, 0)
	w.want("a b c")
}

func TestAPromotedSecondaryReadsAgainWhatItsRetentionDeleted(t *testing.T) {
	w := newWorld(t, from(topic, table, table))
	w.source.add("a", "b", "c")
	w.sh(catchUp, 0)
	w.rearrange(w.sinks[1], lake(w))
	w.sql("delete from raw where position < 2")
	w.sh(catchUp, 0)
	w.want("a b c")
}

func TestATypedSecondaryGoesOnAlone(t *testing.T) {
	for _, mode := range []string{"append", "upsert"} {
		t.Run(mode, func(t *testing.T) {
			w := newTypedWorld(t, mode, true)
			w.source.add(order(1, 1), order(2, 2))
			w.sh(catchUp, 0)
			w.source.add(order(3, 3))
			w.expire(2)
			w.edit(w.blocks[strings.Index(w.blocks, "recovery {"):strings.Index(w.blocks, `sink "postgres" "db"`)], "")
			w.edit(`role = "secondary"`, "")
			w.sh(catchUp, 0)
			w.wantAnswer("select sum(id) from orders", "6")
		})
	}
}

func TestANewRawStartsWhereASecondaryEnds(t *testing.T) {
	w := newWorld(t, from(topic, table))
	w.source.add("a", "b")
	w.sh(catchUp, 0)
	w.source.add("c")
	w.rearrange(lake(w), w.sinks[0])
	w.edit(`group = "g"`, "group = \"new\"\nstart = \"latest\"")
	w.sh(catchUp, 0)
	if raw, old := w.sinks[0].holds(), w.sinks[1].holds(); raw != "c" || old != "a b c" {
		t.Errorf("raw holds %q and the secondary %q", raw, old)
	}
}

func TestAPromotedSecondaryNoticesThatAnIdleFileIsRewritten(t *testing.T) {
	w := newWorld(t, from(func(*world) source {
		return source{block: "source \"file-source\" {\nconfig {\ncluster = \"c\"\npath = \"in.log\"\n}\n}"}
	}, table, table))
	w.sh(`printf 'a\nb\n' > in.log && `+catchUp, 0)
	w.rearrange(w.sinks[1])
	w.sh(catchUp, 0)
	w.sh(`printf 'a\nc\nd\n' > in.log && `+catchUp, 0)
	w.want("a a b c d")
}
