//go:build services

package operator

import (
	"fmt"
	"testing"
)

// forgetful empties a secondary. Then each of its next inserts takes the other partition's
// row away along with its position, as a failover to a standby that lags would.
const forgetful = `delete from raw; delete from coverage; create sequence inserts;
	create function forget() returns trigger language plpgsql set search_path from current as $$begin
		if nextval('inserts') <= %d then
			delete from raw where partition <> new.partition;
			delete from coverage where stream in (select id from streams where partition <> new.partition);
		end if;
		return new;
	end$$;
	create trigger forget before insert on raw for each row execute function forget()`

func forgetfulWorld(t *testing.T, inserts int) *world {
	w := newWorld(t, from(topic, table, table))
	w.produceTo("orders", 0, "a")
	w.produceTo("orders", 1, "b")
	w.sh(catchUp, 0)
	w.sqlAt(1, fmt.Sprintf(forgetful, inserts))
	return w
}

var rebuilds = map[string]string{"recover": "twg recover --sink s1 p.hcl", "run": catchUp}

func TestWhatASecondaryLosesDuringARebuildIsRefilled(t *testing.T) {
	for name, command := range rebuilds {
		t.Run(name, func(t *testing.T) {
			w := forgetfulWorld(t, 2)
			w.sh(command, 0, "no longer holds 1 positions")
			w.want("a b")
		})
	}
}

func TestARunningHostRefillsAnIdleSecondaryThatWasTruncated(t *testing.T) {
	w := newWorld(t, from(topic, table, table))
	w.source.add("a")
	w.sh(catchUp, 0)
	h := w.start("run", "p.hcl")
	w.source.add("b")
	full := func() bool { return w.sinks[1].holds() == "a b" }
	h.Eventually("the live row", full)
	w.sqlAt(1, "truncate raw")
	h.Eventually("the refill", full)
}

func TestASecondaryThatKeepsLosingRowsFailsTheRebuild(t *testing.T) {
	for name, command := range rebuilds {
		t.Run(name, func(t *testing.T) {
			forgetfulWorld(t, 1000).sh(command, 1, "has lost rows after each of 3 rebuilds")
		})
	}
}
