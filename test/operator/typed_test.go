//go:build services

package operator

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

const ordersContract = `
contract "orders" {
  primary_key = ["id"]
  filter      = "amount %% 7 != 0"
  column "id" { type = "int64" }
  column "amount" {
    type = "int64"
    min  = %d
  }
  column "citty" {
    type     = "string"
    nullable = true
  }
}
`

// typedWorld has the table "orders", in the schema of its first sink.
type typedWorld struct {
	*world
	blocks string
}

func newTypedWorld(t *testing.T, mode string, behindRaw bool) *typedWorld {
	w := &typedWorld{world: newWorld(t, from(topic, table))}
	raw, role := w.sinks[0].config, ""
	w.blocks = strings.Replace(w.source.block, "group =", "instance_id = \"i\"\ngroup =", 1) + "\n"
	if behindRaw {
		w.blocks += "recovery {\nlease_ttl = \"3s\"\nwindow_rows = 1000\n}\nsink \"postgres\" \"bytes\" {\nrole = \"primary-raw\"\ndurable = true\nconfig {\n" + raw + "\n}\n}\n"
		role = `role = "secondary"`
	}
	w.blocks += fmt.Sprintf("sink \"postgres\" \"db\" {\n%s\nconfig {\nmode = %q\n%s\n}\n}\n", role, mode, strings.Replace(raw, ".raw", ".orders", 1))
	w.write("p.hcl", 0, "")
	return w
}

// write makes a pipeline file whose contract wants amounts of least or more.
func (w *typedWorld) write(name string, least int, attributes string) {
	text := fmt.Sprintf(ordersContract, least) + "pipeline \"p\" {\ncontract = \"orders\"\n" + attributes + "\n" + w.blocks + "}\n"
	w.must(os.WriteFile(filepath.Join(w.dir, name), []byte(text), 0o600))
}

func order(id, amount int) string {
	return fmt.Sprintf(`{"id":%d,"amount":%d,"city":"Oslo"}`, id, amount)
}

func (w *typedWorld) produce(from, next int, record func(int) string) {
	var values []string
	for i := from; i < next; i++ {
		values = append(values, record(i))
	}
	w.source.add(values...)
}

// ask returns the error as the answer, since a table may not be there yet.
func (w *typedWorld) ask(query string) (answer string) {
	if err := w.sinks[0].conn.QueryRow(w.t.Context(), "select ("+query+")::text").Scan(&answer); err != nil {
		return err.Error()
	}
	return answer
}

func (w *typedWorld) wantAnswer(query, want string) {
	w.t.Helper()
	if got := w.ask(query); got != want {
		w.t.Fatalf("%s: %s, want %s", query, got, want)
	}
}

func TestRefusedRecordsAreSeenAndRetriedBesideAHost(t *testing.T) {
	w := newTypedWorld(t, "append", false)
	w.source.add(order(1, 1), order(2, -2), "\x1b[2J\xff", order(3, 7))
	w.sh(catchUp, 0, `contract "orders" in sink "db": 1 clean, 2 refused (decode: 1, dq amount: 1), 1 filtered`, "see what was refused: twg refused list p.hcl")
	w.sql("alter table orders add constraint unlucky check (id <> 13)")
	w.append("p.hcl", "admin { listen = \"unix:admin.sock\" }\n")
	w.produce(10, 210, func(i int) string { return order(i, 1) })
	h := w.start("run", "p.hcl")
	h.Eventually("the rows", func() bool { return w.ask("select count(*) from orders") == "200" })
	h.Eventually("their count", func() bool { return strings.Contains(w.sh("twg status p.hcl", 0), "199 clean, 1 refused (sink: 1)") })
	w.sh("twg status p.hcl", 0, "no column for /city", "check their names and from: citty", "keeps 3 refused records")

	w.sh("twg refused list --limit 2 p.hcl", 0, "orders/0@1", "and 1 more", "3 refused records")
	w.sh("twg refused list --json --reason sink --since 1h p.hcl", 0, `"total": 1`, "unlucky")
	w.sh("twg refused list --sink other p.hcl", 2, `no typed sink "other"`)
	w.sh("twg refused show p.hcl orders/0@2", 0, "1b 5b 32 4a ff")
	w.sh("twg refused show p.hcl "+w.ask("select _twg_record_id from orders_refused where position = 1"), 0, order(2, -2))
	w.sh("twg refused export p.hcl", 0, `"value":{"base64":"G1sySv8="}`, fmt.Sprintf(`"key":null,"value":%q`, order(13, 1)))

	w.write("p.hcl", -5, "")
	w.sh("twg refused retry --id 00000000-0000-0000-0000-000000000000 p.hcl", 2, "not a record id")
	w.sh("twg refused retry --dry-run p.hcl", 0, "would retry 3 records", "2 clean, 1 refused")
	w.sh("twg refused retry p.hcl", 0, "retried 3 records", "1 clean, 2 refused (decode: 1, sink: 1)")
	w.sh("twg refused show p.hcl orders/0@1", 1, "not among the refused")
	w.source.add(order(4, 4))
	h.Eventually("the next row", func() bool { return w.ask("select count(*) from orders") == "202" })
	h.Stop()
}

func TestTooManyRefusalsHaltUntilTheyAreAccepted(t *testing.T) {
	w := newTypedWorld(t, "upsert", false)
	w.produce(0, 4000, func(i int) string { return order(i, 1-2*(i%2)) })
	w.sh(catchUp, 1, "max_refused_percent = 10", "--accept-refused")
	w.sh(catchUp, 1, "max_refused_percent = 10")
	w.sh(catchUp+" --accept-refused", 0)
	w.wantAnswer("select count(*) || ' ' || (select count(*) from orders_refused) from orders", "2000 2000")
}

// The stream begins above 0, two hosts write the table, and both are killed.
func TestUpsertedSecondaryEqualsAReplayOfTheTopic(t *testing.T) {
	const first, round, rounds, keys = 100, 3000, 3, 50
	w := newTypedWorld(t, "upsert", true)
	w.write("recovery.hcl", 0, `role = "recovery"`)
	w.produce(0, first, func(i int) string { return order(-1, 1) })
	w.expire(first)
	for at := first; at < first+rounds*round; at += round {
		w.produce(at, at+round, func(i int) string { return order(i%keys, i) })
		h, helper := w.start("run", "p.hcl"), w.start("run", "recovery.hcl")
		h.Eventually("new rows", func() bool { return w.ask(fmt.Sprint("select max(amount) >= ", at, " from orders")) == "true" })
		helper.KillAll()
		h.KillAll()
	}
	const end, rows = first + rounds*round, "select string_agg(id || '=' || amount, ' ' order by id) from "
	want := w.ask(rows + fmt.Sprintf("(select i %% %d id, max(i) amount from generate_series(%d, %d) i group by 1) replay where amount %% 7 <> 0", keys, first, end-1))
	w.sh(catchUp, 0, "follows raw")
	w.wantAnswer(rows+"orders", want)

	w.sql("truncate orders, orders_refused, orders_deleted; delete from coverage where stream in (select id from streams where target like '%.orders')")
	w.sh("twg recover --sink db --from 500 p.hcl", 2, "in order")
	w.sh("twg recover --sink db p.hcl", 0, "rebuilt 9,000 positions", "7,715 clean, 0 refused, 1,285 filtered")
	w.wantAnswer(rows+"orders", want)
}
