//go:build services

package operator

import (
	"regexp"
	"strings"
	"testing"
)

// In these tests a table is parted from its positions.

func TestASocketGoesOnAboveTheRowsOfARenamedTable(t *testing.T) {
	w := newWorld(t, from(sender, table))
	w.source.add("up", "up")
	w.sql("alter table raw rename to beats; create view raw as table beats")
	w.edit(`.raw"`, `.beats"`)
	w.source.add("up", "up")
	w.want("up up up up")
}

func TestASocketStillUpdatesARenamedTable(t *testing.T) {
	w := &typedWorld{world: newWorld(t, from(sender, table))}
	w.blocks = w.source.block + "\nsink \"postgres\" \"db\" {\nconfig {\nmode = \"upsert\"\n" + strings.Replace(w.sinks[0].config, ".raw", ".orders", 1) + "\n}\n}\n"
	w.write("p.hcl", 0, "")
	w.source.add(order(1, 1), order(1, 2), order(1, -1))
	w.sql("alter table orders rename to o; alter table orders_refused rename to o_refused; alter table orders_deleted rename to o_deleted")
	w.edit(`.orders"`, `.o"`)
	w.source.add(order(1, 8))
	w.wantAnswer("select amount || ' at ' || _twg_position from o", "8 at 3")
}

const setBack = "create table backup as select * from raw where position = 0; truncate raw; insert into raw table backup"

func (w *world) followAdvice(said string, n int) {
	w.sql(strings.ReplaceAll(regexp.MustCompile(`run: ([^;]*);`).FindAllStringSubmatch(said, -1)[n][1], `\"`, `"`))
}

func (w *world) catchUpUnwarned() {
	if said := w.sh(catchUp, 0); strings.Contains(said, "was rewritten") {
		w.t.Error(said)
	}
}

func (w *world) sqlAt(sink int, sql string) {
	_, err := w.sinks[sink].conn.Exec(w.t.Context(), sql)
	w.must(err)
}

func TestAGateThatWasLoadedFromAnOlderCopyIsRefused(t *testing.T) {
	for advice, want := range map[int]string{0: "a b", 1: "a"} {
		t.Run(want, func(t *testing.T) {
			w := newWorld(t, from(topic, table))
			w.source.add("a", "b")
			w.sh(catchUp, 0)
			w.sql(setBack)
			w.sh(catchUp, 1, "older backup")
			w.followAdvice(w.sh(catchUp, 1, "older backup"), advice)
			w.catchUpUnwarned()
			w.sql("alter table raw add n serial")
			w.sh(catchUp, 0)
			w.want(want)
		})
	}
}

func TestAPruneSparesWhatARestoredSecondaryLacks(t *testing.T) {
	w := newWorld(t, from(topic, table, table))
	w.source.add("a", "b")
	w.sh(catchUp, 0)
	w.sqlAt(1, setBack)
	w.followAdvice(w.sh("twg raw prune p.hcl --below 2", 3, "nothing was deleted", "older backup"), 0)
	w.catchUpUnwarned()
	w.want("a b")
}

func TestARewriteThatCannotBeJudgedSaysHowToRefill(t *testing.T) {
	for name, i := range map[string]int{"gate": 0, "secondary": 1} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, from(topic, table, table))
			w.source.add("a", "b")
			w.sh(catchUp, 0)
			w.sqlAt(i, setBack+"; delete from floors where lane = 'last row'") // which older versions did not write
			w.followAdvice(w.sh(catchUp, 0, "was rewritten"), 0)
			w.sh(catchUp, 0)
			w.want("a b")
		})
	}
}

func TestAVacuumCausesNoWarning(t *testing.T) {
	w := newWorld(t, from(topic, table))
	w.source.add("a")
	w.sh(catchUp, 0)
	w.sql("vacuum full raw")
	w.catchUpUnwarned()
}

func TestANewPartitionIsNoRewrite(t *testing.T) {
	w := newWorld(t, from(topic, table))
	w.sh(catchUp, 0)
	w.sql("alter table raw rename to plain; create table raw (like plain including all) partition by range (_twg_record_id); create table rest partition of raw default")
	w.source.add("a")
	w.sh(catchUp, 0)
	w.sql("create table low partition of raw for values from (minvalue) to ('00000000-0000-0000-0000-000000000001')")
	w.catchUpUnwarned()
}
