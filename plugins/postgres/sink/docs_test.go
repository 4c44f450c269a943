//go:build services

package sink

import (
	"fmt"
	"math"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/frame"
)

// section is the text under a heading of the plugin's page.
func section(t *testing.T, heading string) string {
	page, err := os.ReadFile("../../../docs/plugins/postgres.md")
	_, text, found := strings.Cut(string(page), "## "+heading+"\n")
	if !found {
		t.Fatalf("no section %q: %v", heading, err)
	}
	text, _, _ = strings.Cut(text, "\n##")
	return text
}

var sqlBlock = regexp.MustCompile("(?s)```sql\n(.*?)```")

// documentedSQL is a section's block of SQL number n.
func documentedSQL(t *testing.T, heading string, n int) string {
	return sqlBlock.FindAllStringSubmatch(section(t, heading), -1)[n][1]
}

func TestDocumentedQueriesTakeAnyRecord(t *testing.T) {
	t.Parallel()
	r := newRig(t, shared)
	r.set = `,"table":"orders_raw"`
	recs := []frame.Record{{Value: []byte(`{"id":"o-1"}`)}, {Position: 1, TimestampMS: math.MinInt64}}
	for _, v := range []string{"", "plain", "\xff", "\x00", `{"id":"\u0000"}`, `{"id":`, "1e999999", strings.Repeat("[", 100_000)} {
		recs = append(recs, frame.Record{Position: int64(len(recs)), Value: []byte(v), TimestampMS: math.MaxInt64})
	}
	r.open(r.sink()).deliver(batchOf(t, piece{stream: streamA, next: int64(len(recs)), recs: recs}))
	results, err := r.connect().PgConn().Exec(t.Context(), documentedSQL(t, "Columns", 0)+documentedSQL(t, "The offset store", 0)).ReadAll()
	r.fatal(err)
	if rows := results[1].Rows; len(rows) != len(recs) || string(rows[0][5]) != "o-1" {
		t.Errorf("%d rows, the first is %s", len(rows), rows[0])
	}
}

func TestDocumentedIncrementalCopyMissesNoLateCommit(t *testing.T) {
	r := newTypedRigAt(t, ownServer(t), "append")
	page, err := os.ReadFile("../../../docs/query.md")
	r.fatal(err)
	_, text, _ := strings.Cut(string(page), "### Reading only what is new")
	blocks := sqlBlock.FindAllStringSubmatch(text, 2)
	r.start().write(0, put(0, 0))
	r.query(blocks[0][1])
	release := r.holdAt99()
	slow, fast := r.start(), r.start()
	seq := slow.send(slow.batch(1, put(1, 1), put(2, 99)))
	r.awaitBlocked(1)
	fast.write(3, put(3, 3))
	r.query(blocks[1][1])
	release()
	slow.answer(seq, 1)
	eventually(t, "each row is copied once", func() bool { return r.query(blocks[1][1]+"select id from orders_copy order by 1") == "0 1 2 3" })
}

// newRole returns the same database as a new role without privileges.
func (r *rig) newRole() (as *rig, name string) {
	name = fmt.Sprint("role", databases.Add(1))
	r.exec("create role " + name + " login")
	return &rig{t: r.t, dsn: r.dsn + "&user=" + name, set: r.set}, name
}

func TestDocumentedPrivilegesAreEnough(t *testing.T) {
	t.Parallel()
	for block, tablesExist := range []bool{false, true} {
		r := newRig(t, shared)
		r.set = `,"table":"ingest.orders_raw"`
		if tablesExist {
			r.exec("create schema ingest")
			r.open(r.sink())
		}
		plain, role := r.newRole()
		database := r.connect().Config().Database
		r.exec("revoke all on database "+database+" from public", strings.NewReplacer("twg_writer", role, "shop", database).Replace(documentedSQL(t, "Privileges", block)))
		for range 2 { // the second time it ends the first one's backend, and finds its rows
			s := plain.sink()
			e := plain.acquire(s, "one", streamA)[0]
			plain.open(s).deliver(span(t, e, 0, 10))
			r.exec("delete from _twg.coverage")
		}
	}
}

func TestAMissingPrivilegePointsToTheDocs(t *testing.T) {
	t.Parallel()
	r := newRig(t, shared)
	plain, role := r.newRole()
	r.exec("grant create on schema public to " + role)
	if _, err := plain.tryOpen(plain.sink()); sdk.KindOf(err) != sdk.KindRetryable || !strings.Contains(err.Error(), `under "Privileges"`) {
		t.Error(err)
	}
}

func TestASwitchedRoleIsToldWhatItLacks(t *testing.T) {
	t.Parallel()
	r := newRig(t, shared)
	plain, login := r.newRole()
	_, owner := r.newRole()
	r.exec("grant "+owner+" to "+login, "alter role "+login+" set role "+owner,
		"grant all on database "+r.connect().Config().Database+" to "+owner, "grant all on schema public to "+owner)
	s := plain.sink()
	e := plain.acquire(s, "one", streamA)[0]
	ses := plain.open(s)
	ses.send(span(t, e, 0, 10))
	wantFatal(t, ses.failure(), "pg_read_all_stats and pg_signal_backend")

	r.exec("grant pg_read_all_stats, pg_signal_backend to " + owner)
	for range 2 { // the second time it ends the first one's backend
		s := plain.sink()
		e := plain.acquire(s, "one", streamA)[0]
		plain.open(s).deliver(span(t, e, 0, 10))
	}
}
