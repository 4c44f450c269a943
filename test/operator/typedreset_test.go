//go:build services

package operator

import (
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"
)

const amountsByID = "select string_agg(id || '=' || amount, ' ' order by id) from orders"

// gatingTable is read by a host that leaves its group when it ends.
func gatingTable(t *testing.T, mode string) *typedWorld {
	w := newTypedWorld(t, mode, false)
	w.blocks = strings.Replace(w.blocks, `instance_id = "i"`, "", 1)
	w.write("p.hcl", 0, `max_record_bytes = "1MiB"`)
	return w
}

func TestResetFillsAnEmptiedTypedTable(t *testing.T) {
	w := gatingTable(t, "upsert")
	w.source.add(order(1, 1), order(2, 2), order(1, 3))
	w.sh(catchUp, 0)
	w.sql("truncate orders")
	w.source.add(order(2, 4))
	w.sh(catchUp, 0)
	w.wantAnswer(amountsByID, "2=4")
	w.sh("twg reset --stream orders --delete --yes p.hcl", 2, "leave --delete out")
	w.sh("twg reset --stream orders --yes p.hcl", 0)
	w.sh(catchUp, 0)
	w.wantAnswer(amountsByID, "1=3 2=4")
}

func TestADeleteAfterAResetWaitsForASecondarysBacklog(t *testing.T) {
	w := newTypedWorld(t, "upsert", true)
	w.blocks = strings.Replace(w.blocks, `instance_id = "i"`, "", 1)
	w.write("p.hcl", 0, `role = "ingest"`)
	w.produce(0, 3000, func(i int) string { return order(i, 1) })
	w.sh(catchUp, 0)
	w.sh(resetAll+" --start latest --yes", 0)
	w.must(w.source.client.ProduceSync(t.Context(), &kgo.Record{Key: []byte("2999")}).FirstErr())
	w.sh(catchUp, 0)
	w.write("p.hcl", 0, "")
	w.sh(catchUp, 0, "all from before its reset")
	w.wantAnswer("select array[count(*), max(id)] from orders", "{2999,2998}")

	w.sql(`create function fail() returns trigger language plpgsql as 'begin raise disk_full; end';
		create trigger fail before insert on orders execute function fail()`)
	w.source.add(order(0, 2))
	h := w.start("run", "p.hcl")
	h.Eventually("a window that stays", func() bool { return strings.Contains(h.Said(), "disk_full") })
	h.Stop()
	w.sql("drop trigger fail on orders; truncate orders; delete from coverage where stream in (select id from streams where target like '%.orders')")
	w.sh(catchUp, 0)
	w.wantAnswer("select array[count(*), max(id)] from orders", "{2999,2998}")

	w.blocks = strings.NewReplacer(`"db"`, `"later"`, ".orders", ".later").Replace(w.blocks)
	w.write("p.hcl", 0, "")
	w.sh("twg recover --sink later --orphans p.hcl", 0)
	w.wantAnswer("select array[count(*), max(id)] from later", "{2999,2998}")
}

func TestSkipARecordOfATypedTable(t *testing.T) {
	t.Parallel()
	for mode, want := range map[string]struct {
		code       int
		says, rows string
	}{"append": {0, "is durable", "1=1 2=2 3=3"}, "upsert": {1, "in order", "1=1 3=3"}} {
		t.Run(mode, func(t *testing.T) {
			w := gatingTable(t, mode)
			w.source.add(order(1, 1), `{"pad":"`+large+`",`+order(2, 2)[1:], order(3, 3))
			resend := w.suggested(w.sh(w.suggested(w.sh(catchUp, 1, "max_record_bytes"))+" --yes", 0))
			w.sh(catchUp, 0)
			w.sh(resend+" --yes", want.code, want.says)
			w.wantAnswer(amountsByID, want.rows)
		})
	}
}
