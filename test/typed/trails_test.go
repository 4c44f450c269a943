//go:build services

package typed

import (
	"os"
	"path/filepath"
	"strings"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/twg-io/twg/test/rig"
)

var withTrails = cases{
	"lanes": loopIsClosed, "skip": skippedThenRehydrated, "by_table": refusedByTheTable, "held": heldFromRaw, "hold": holdWithoutRaw,
	"recount_table": func(w *world) { countedOnce(w, w.lanes()) }, "recount_files": func(w *world) { countedOnce(w, w.lanes().inFiles("audit")) },
	"quarantine_down": func(w *world) { retryWhileDown(w, "quarantine", "1") }, "audit_down": func(w *world) { retryWhileDown(w, "audit", "0") },
	"audit_behind": retryWhileAuditIsBehind, "audit_refuses": auditRefusesARow, "restored": restoredSinks,
}

const (
	good, inPounds, negative = `{"id":1,"amount":1,"currency":"EUR"}`, `{"id":2,"amount":2,"currency":"GBP"}`, `{"id":3,"amount":-3,"currency":"USD"}`
	broken                   = "{\x00\xff"
)

func (f *lanesFile) withPounds() *lanesFile { return f.edit("'USD'", "'USD', 'GBP'") }

func loopIsClosed(w *world) {
	w.order(good, inPounds, negative, inPounds)
	w.send(&kgo.Record{}, &kgo.Record{Key: []byte{}, Value: []byte(broken), Headers: []kgo.RecordHeader{{Key: "a", Value: []byte{0}}, {Key: "b"}}})
	w.catchUp(examples + "lanes.hcl")
	w.expect(`select q.position, reason, rule from orders_quarantine q join orders_raw r on (r._twg_record_id, r.value, r.key) is not distinct from (record_id, payload, q.key) order by 1`,
		"1|dq|known_currency", "2|dq|not_negative", "3|dq|known_currency", "5|decode|")
	w.expect("select headers from orders_quarantine where position = 5", `[{"name": "a", "value": {"base64": "AA=="}}, {"name": "b", "value": null}]`)
	w.expect("select outcome, rule, sum(records) from orders_audit where event = 'counted' group by 1, 2 order by 1, 2",
		"clean||1", "filtered||1", "refused||1", "refused|known_currency|2", "refused|not_negative|1")

	f := w.lanes().withPounds()
	f.says("refused retry --dry-run", "would retry 4 records")
	f.says("audit --since yesterday", "4 records refused, 0 resolved, 4 open")
	f.says("refused retry", `sink "quarantine": 2 marked as resolved`, `sink "audit": 2 marked as resolved`)
	f.says("refused retry", `sink "audit": 0 marked as resolved`)
	w.expect("select _twg_position from orders order by 1", "0", "1", "3")
	for _, table := range []string{"orders_quarantine", "orders_audit"} {
		w.expect("select position, string_agg(event, ' ' order by recorded_at) from "+table+" where record_id is not null group by 1 order by 1",
			"1|refused resolved", "2|refused", "3|refused resolved", "5|refused")
	}
	f.says("audit", "4 records refused, 2 resolved, 2 open", "dq known_currency 2 2 0", " 6 1 4 1")
	f.says("audit --rule not_negative --json", `"refused": 1, "resolved": 0, "open": 1`)
	f.says("audit --since 2999-01-01 --json", `"outcomes": [], "causes": []`)
}

func skippedThenRehydrated(w *world) {
	w.order(good, inPounds, broken)
	f := w.lanes().edit(`"16MiB"`, `"1KiB"`).edit(`role = "audit"`, "role = \"audit\"\nbuffer = \"1KiB\"").set(`recovery { quarantine = "skip" }`)
	f.says("plan", "twg recover --rehydrate")
	out := f.says("run --until-caught-up", "the quarantine cannot keep up", "3 shed", "3 positions rebuilt")
	if n := strings.Count(out, "the quarantine cannot keep up"); n != 1 {
		w.t.Errorf("it was said %d times", n)
	}
	f.says("audit", "2 records refused")
	f.says("status", "Skipped: the quarantine is incomplete for 3 positions", "Nothing else is missing")
	f.says("recover --rehydrate", `rebuilt 3 positions of "quarantine"`)
	f.says("status", "Nothing is missing")
	w.expect("select q.position, payload = value from orders_quarantine q join orders_raw r on record_id = r._twg_record_id order by 1", "1|t", "2|t")
}

// countedOnce rebuilds a trail whose sink holds the middle of the batch, which raw's
// store knows nothing of.
func countedOnce(w *world, f *lanesFile) {
	w.order(good, broken, good, broken, good, broken, good)
	f.edit(`role = "audit"`, "role = \"audit\"\nbuffer = \"1KiB\"").set(`role = "ingest"`)
	w.catchUp(f.path)
	f.says("recover --sink audit --from 2 --to 5", "rebuilt 3 positions")
	f.says("audit", "INCOMPLETE: the trail lacks 4 positions", " 3 2 1 0")
	w.expect("delete from _twg.coverage where lane = 'audit' returning from_position, next_position", "2|5")
	f.says("recover --sink audit", "rebuilt 7 positions")
	f.says("audit", "3 records refused", " 7 4 3 0")
}

// restoredSinks lose their rows and own coverage, while raw's store still credits them.
func restoredSinks(w *world) {
	f := w.lanes()
	w.order(good, inPounds)
	w.catchUp(f.path)
	const forget = "delete from _twg.coverage where stream in (select id from _twg.streams where target = "
	w.expect("truncate orders, orders_refused")
	w.expect(forget + "'public.orders')")
	f.says("audit", "1 record refused, 0 resolved")
	f.says("refused retry", `sink "quarantine": 0 marked as resolved`, `sink "audit": 0 marked as resolved`)
	w.expect("truncate orders_audit")
	w.expect(forget + "'public.orders_audit')")
	f.says("audit", "INCOMPLETE: the trail lacks 2 positions")
}

func refusedByTheTable(w *world) {
	f := w.lanes()
	w.order(good)
	w.catchUp(f.path)
	w.expect("alter table orders add constraint once unique (id)")
	w.order(good)
	w.catchUp(f.path)
	f.says("audit", "sink once 1 0 1")
	w.expect("alter table orders drop constraint once")
	f.says("refused retry", "1 clean")
	w.expect("select event, rule, convert_from(payload, 'UTF8') from orders_quarantine order by 1", "refused|once|"+good, "resolved|once|")
	f.says("audit", "sink once 1 1 0")
}

func retryWhileDown(w *world, role, retried string) {
	f := w.lanes().inFiles(role)
	w.order(inPounds)
	w.catchUp(f.path)
	dir := filepath.Join(filepath.Dir(f.path), role)
	must(w.t, os.Rename(dir, dir+".away"))
	must(w.t, os.WriteFile(dir, nil, 0o644))
	if out, err := w.twg("refused", "retry", f.withPounds().path).CombinedOutput(); err == nil || !strings.Contains(string(out), role+`" could not be brought up to date`) {
		w.t.Errorf("%v: %s", err, out)
	}
	w.expect("select count(*) from orders", retried)
	must(w.t, os.Remove(dir))
	must(w.t, os.Rename(dir+".away", dir))
	f.says("refused retry", role+`": 1 marked as resolved`)
	f.says("audit", "1 record refused, 1 resolved")
}

func retryWhileAuditIsBehind(w *world) {
	f := w.lanes().edit(`role = "audit"`, "role = \"audit\"\nbuffer = \"1KiB\"").set(`role = "ingest"`)
	w.order(inPounds)
	w.catchUp(f.path)
	f.withPounds().says("refused retry", "1 clean")
	f.says("recover --sink audit", "rebuilt 1 position")
	w.expect("select event, rule from orders_audit order by recorded_at", "refused|known_currency", "resolved|known_currency", "counted|")
}

func auditRefusesARow(w *world) {
	f := w.lanes()
	w.order(good)
	w.catchUp(f.path)
	w.expect("alter table orders_audit add check (event <> 'refused')")
	w.order(negative, good)
	w.catchUp(f.path)
	f.says("audit", "INCOMPLETE: the trail lacks 1 position")
}

func heldFromRaw(w *world) {
	f := w.lanes().set(`max_record_bytes = "1KiB"`)
	w.order(good, strings.Repeat("x", 2000), good)
	w.catchUp(f.path)
	w.expect("alter table orders_raw add check (position <> 4)")
	w.order(good, inPounds, good)
	w.catchUp(f.path)
	w.expect("select position, reason, length(payload) from orders_audit where event = 'held' order by 1", "1|oversize|2000", "4|sink|36")
	w.expect("select position from orders_raw join orders using (_twg_record_id) order by 1", "0", "2", "3", "5")
	f.says("audit", "'held': 2 records", " 4 4 0 0")
	f.says("status", "Nothing is missing")
}

func holdWithoutRaw(w *world) {
	f := w.lanes().without("raw").without("quarantine").edit(`role = "secondary"`, "").set(`on_reject = "hold"`)
	f.says("plan", `gates "clean"`, `gates "audit"`)
	w.order(good, negative)
	w.catchUp(f.path)

	lock, err := w.connect(w.dsn).Begin(w.t.Context())
	must(w.t, err)
	_, err = lock.Exec(w.t.Context(), "lock orders_audit")
	must(w.t, err)
	w.order(inPounds)
	host := rig.Start(w.t, w.twg("run", "--until-caught-up", f.path))
	w.await(host, "select count(*) > 0 from pg_locks where relation = 'orders_audit'::regclass and not granted", "t")
	w.expect("select position from orders_refused", "1")
	must(w.t, lock.Rollback(w.t.Context()))
	host.Wait()

	f.withPounds().says("refused retry", `sink "audit": 1 marked as resolved`)
	w.expect("select position, event, length(payload) from orders_audit order by 1, 2", "1|refused|37", "2|refused|36", "2|resolved|")
}
