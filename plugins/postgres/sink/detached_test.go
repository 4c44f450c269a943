//go:build services

package sink

import (
	"strings"
	"testing"

	"github.com/twg-io/twg/sdk"
)

func TestAReplayGivesNothingWhileItsRowsAreDetached(t *testing.T) {
	t.Parallel()
	const (
		detach = "alter table raw detach partition odd;"
		refill = "create table anew partition of raw for values with (modulus 2, remainder 1); insert into raw table odd"
		hide   = "revoke select on odd from public;"
		sparse = "delete from raw where position = 7;" // as in a compacted topic
	)
	for name, c := range map[string]struct{ change, refusal string }{
		"detached":                {detach, "odd was detached from public.raw and has"},
		"renamed":                 {detach + "alter table odd rename to archive", "archive was detached"},
		"partly copied back":      {detach + refill + " limit 1", "odd was detached"},
		"unreadable":              {detach + hide, "Grant select"},
		"attached again":          {change: sparse + detach + "alter table raw attach partition odd for values with (modulus 2, remainder 1)"},
		"copied back and slimmed": {change: sparse + detach + refill + "; alter table odd drop headers"},
		"copied back":             {change: sparse + detach + refill},
		"unreadable, copied back": {change: detach + hide + refill},
		"copied back and dropped": {change: sparse + detach + refill + "; drop table odd"},
	} {
		t.Run(name, func(t *testing.T) {
			r, s := newHalvedRig(t)
			r.exec(c.change)
			if c.refusal != "" {
				rows, err := countReplayed(t, s)
				if err == nil || rows > 0 || !strings.Contains(err.Error(), c.refusal) {
					t.Fatalf("%d rows and %v, want none and %q", rows, err, c.refusal)
				}
				_, advice, _ := strings.Cut(err.Error(), "run: ")
				r.exec(advice)
			}
			if rows, err := countReplayed(t, s); err != nil || rows != int(r.rows()) {
				t.Errorf("%d of %d rows: %v", rows, r.rows(), err)
			}
		})
	}
}

// newHalvedRig has 40 rows in the partitions even and odd, and a sink that does not own them.
func newHalvedRig(t *testing.T) (*rig, *Sink) {
	r := newRig(t, shared)
	r.exec("alter default privileges grant all on tables to public; alter default privileges grant usage on schemas to public")
	e := r.acquire(r.sink(), "one", streamA)[0]
	r.exec(`alter table raw rename to old; create table raw (like old including all) partition by hash (_twg_record_id);
		create table even partition of raw for values with (modulus 2, remainder 0);
		create table odd partition of raw for values with (modulus 2, remainder 1)`)
	plain, _ := r.newRole()
	s := plain.sink()
	r.open(s).deliver(span(t, e, 0, 40))
	return r, s
}

func countReplayed(t *testing.T, s *Sink) (rows int, err error) {
	_, err = s.Replay(t.Context(), sdk.Window{Stream: streamA, Next: 40}, func(b *sdk.Batch) error {
		rows += b.Frame.NumRecords()
		return nil
	})
	return rows, err
}
