//go:build services

package sink

import (
	"fmt"
	"strings"
	"testing"

	"github.com/twg-io/twg/sdk"
)

// A trigger of the table's may drop a row without an error, or raise one. Either
// way the row is searched out, and all others are written; such as are there
// already are not taken for dropped.
func TestRowsThatATriggerRefuses(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ does, want string }{
		"drops":                           {"return null", "a trigger of the table has dropped the row"},
		"raises":                          {"raise 'no sevens'", "no sevens (SQLSTATE P0001)"},
		"its own code":                    {"raise 'no sevens' using errcode = 'U0007'", "no sevens (SQLSTATE U0007)"},
		"its own code in a passing class": {"raise 'no sevens' using errcode = '40404'", "40404"},
		"a borrowed code":                 {"raise insufficient_privilege", "42501"},
		"fails":                           {"perform (select generate_series(1, 2))", "21000"},
	} {
		for _, gates := range []bool{true, false} {
			t.Run(fmt.Sprintf("%s, gates %t", name, gates), func(t *testing.T) {
				r := newRig(t, shared)
				s := r.sink()
				var e sdk.Epoch
				if gates {
					e = r.acquire(s, "one", streamA)[0]
				}
				r.open(s).deliver(span(t, e, 8, 12))
				r.exec("delete from _twg.coverage", // they are there and nobody knows it
					`create function sevens() returns trigger language plpgsql as $$ begin if new.position % 10 = 7 then `+c.does+`; end if; return new; end $$`,
					"create trigger sevens before insert on raw for each row execute function sevens()")
				ses := r.open(s)
				out := ses.answer(ses.send(span(t, e, 0, 40)), 1)
				if got := refusals(out[0]); out[0].Kind != sdk.Rejected || got != "[7 17 27 37]" || !strings.Contains(out[0].Reason, c.want) || r.rows() != 36 {
					t.Errorf("%s of %s: %s, %d rows", got, out[0].Kind, out[0].Reason, r.rows())
				}
				ses.deliver(span(t, e, 40, 47)) // and it goes on
				r.exec("drop trigger sevens on raw")
				ses.deliver(span(t, e, 0, 47)) // repaired
				if r.rows() != 47 {
					t.Errorf("%d rows", r.rows())
				}
			})
		}
	}
}

func refusals(o sdk.Outcome) string {
	var out []int64
	for _, x := range o.Rejected {
		out = append(out, x.Position)
	}
	return fmt.Sprint(out)
}
