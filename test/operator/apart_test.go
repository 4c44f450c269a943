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

func TestATableThatWasLoadedFromAnOlderCopySaysHowToRefillIt(t *testing.T) {
	for name, i := range map[string]int{"gate": 0, "secondary": 1} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, from(topic, table, table))
			w.source.add("a", "b")
			w.sh(catchUp, 0)
			_, err := w.sinks[i].conn.Exec(t.Context(), "create table backup as select * from raw where position = 0; truncate raw; insert into raw table backup")
			w.must(err)
			said := w.sh(catchUp, 0, "was rewritten")
			w.sql(strings.ReplaceAll(regexp.MustCompile(`run: ([^;]*);`).FindStringSubmatch(said)[1], `\"`, `"`))
			w.sh(catchUp, 0)
			w.want("a b")
		})
	}
}

func TestANewPartitionIsNoRewrite(t *testing.T) {
	w := newWorld(t, from(topic, table))
	w.sh(catchUp, 0)
	w.sql("alter table raw rename to plain; create table raw (like plain including all) partition by range (_twg_record_id); create table rest partition of raw default")
	w.source.add("a")
	w.sh(catchUp, 0)
	w.sql("create table low partition of raw for values from (minvalue) to ('00000000-0000-0000-0000-000000000001')")
	if said := w.sh(catchUp, 0); strings.Contains(said, "was rewritten") {
		t.Error(said)
	}
}
