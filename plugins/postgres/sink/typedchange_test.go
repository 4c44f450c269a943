//go:build services

package sink

import (
	"strings"
	"testing"

	"github.com/twg-io/twg/sdk"
)

func TestTypedRetryYieldsToALaterEventInAnotherFile(t *testing.T) {
	withAndWithoutOrigins(t, func(r *typedRig) {
		h := r.start()
		h.write(0, undecodable.at(5), undecodable.at(5))
		h.on(streamB).write(0, del(1, nil, nil, 3).at(5), del(2, nil, nil, 1).at(5))
		h.retry(0, put(1, 1, nil, 2).at(5), put(2, 2, nil, 2).at(5))
		r.want(amounts, "2|2")
	})
}

func TestTypedRetryGoesByTheKeyOfTheDelete(t *testing.T) {
	root := newTypedRig(t, "upsert")
	for _, keys := range [][3]string{{"id", "id,amount", "in doubt"}, {"id,amount", "amount,id"}, {"id,amount", "id"}, {"id", "amount", "in doubt"}} {
		root.sub(keys[0]+" to "+keys[1], func(r *typedRig) {
			c := &r.contracts[0]
			c.Columns[1].Nullable, c.PrimaryKey = false, strings.Split(keys[0], ",")
			r.start().write(0, undecodable, undecodable, del(1, 2))
			c.PrimaryKey = strings.Split(keys[1], ",")
			r.query("alter table $T drop constraint $T_pkey, add primary key (" + keys[1] + ")")
			r.start().retry(0, put(1, 2), put(2, 1))
			r.want(amounts, "2|1")
			if keys[2] != "" {
				r.query(r.query("select split_part(detail, 'run: ', 2) from $T_refused"))
				r.start().retry(0, put(1, 2))
				r.want(amounts, "1|2 2|1")
			}
			r.want(kept, "")
		})
	}
}

func TestTypedAdviceOnADoubtSparesTheNotesOfTheNewKey(t *testing.T) {
	r := newTypedRig(t, "upsert")
	c := &r.contracts[0]
	r.start().write(0, undecodable, undecodable, del(1))
	c.Columns[1].Nullable, c.PrimaryKey = false, []string{"amount"}
	r.query(r.refusesToStart("needs a unique index"))
	h := r.start()
	h.write(3, del(7, 1))
	h.retry(0, put(1, 2))
	r.query(r.query("select split_part(detail, 'run: ', 2) from $T_refused where position = 0"))
	h.retry(0, put(1, 2), put(7, 1))
	r.want(amounts, "1|2")
}

func TestTypedRetryGoesByTheEventTimeOfTheDelete(t *testing.T) {
	r := newTypedRig(t, "upsert")
	r.addEventTime()
	r.start().write(0, undecodable, undecodable, del(1, nil, nil, 5), del(2, nil, nil, 5))
	r.contracts[0].EventTime = "amount"
	r.start().retry(0, put(1, 9, nil, 4), put(2, 1, nil, 6))
	r.want(amounts, "2|1")
}

func TestTypedNotesOutlastARenameAndNeedNoLabel(t *testing.T) {
	r := newTypedRig(t, "upsert")
	r.start().write(0, undecodable, undecodable, undecodable, del(1), del(2))
	r.query(`update $T_deleted set key = '"1"' where position = 3; alter table $T rename id to no`)
	r.contracts[0].Columns[0].Name, r.contracts[0].PrimaryKey = "no", []string{"no"}
	r.start().retry(0, put(1, 1), put(2, 2), put(3, 3))
	r.want("select no from $T", "3")
}

func TestTypedAdviceDoesNotDependOnTheSessionsZone(t *testing.T) {
	root := newTypedRig(t, "append")
	for was, now := range map[string]sdk.Type{"date": instant("us"), "timestamptz": kind("date")} {
		root.sub(was, func(r *typedRig) {
			r.query("create table $T (note " + was + "); insert into $T values ('2026-01-02 00:00Z')")
			r.contracts[0].Columns[2].Type = now
			r.query("set timezone = 'America/New_York'; " + r.refusesToStart("is no type for"))
			r.want("select note = '2026-01-02 00:00Z' from $T", "t")
		})
	}
}

func TestTypedAdviceLetsOldRowsBeReplaced(t *testing.T) {
	const id = "aaaaaaaa-0000-0000-0000-000000000001"
	r := newTypedRig(t, "upsert", "create table orders (old_id text primary key, old_at timestamp)", "insert into orders values (upper('"+id+"'), '2026-01-02 10:00')")
	c := &r.contracts[0]
	c.Columns[0], c.Columns[2] = sdk.Column{Name: "old_id", Type: kind("uuid")}, sdk.Column{Name: "old_at", Type: instant("us")}
	c.PrimaryKey, c.EventTime = []string{"old_id"}, "old_at"
	r.start()
	r.query(waits.await(t, `old_id" is text.* run: (.*)`)[1])
	r.query(strings.Replace(waits.await(t, `old_at" has no zone.* run: (.*)`)[1], "UTC", "Europe/Berlin", 1))
	r.start().write(0, put(id, 2, "2026-01-02T09:30:00Z"))
	r.want("select old_id, amount from $T", id+"|2")
}
