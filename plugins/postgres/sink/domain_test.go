//go:build services

package sink

import "testing"

const requiredDomain = "create domain required as text not null; create domain label as required"

func TestATypedTableNeedsADefaultForARequiredDomain(t *testing.T) {
	r := newTypedRig(t, "", requiredDomain)
	for _, r.mode = range []string{"append", "upsert"} {
		r.sub(r.mode, func(r *typedRig) {
			r.query("create table $T (id bigint primary key, team label, teams label[])")
			r.refusesToStart(`Column "team" has the domain label, which is not null`)
			r.query("alter table $T alter team set default 'ops'")
			r.start().write(0, put(1, 2))
			r.want("select id, team from $T", "1|ops")
		})
	}
}

func TestARawTableNeedsADefaultForARequiredDomain(t *testing.T) {
	t.Parallel()
	r := newRig(t, shared)
	s := r.sink()
	e := r.acquire(s, "one", streamA)[0]
	r.exec(requiredDomain + "; alter table raw add team label, add teams label[], add size int not null generated always as (partition + 1) stored")
	_, err := r.tryOpen(s)
	wantFatal(t, err, `column "team" is not null, has no default`)
	r.exec("alter domain label set default 'ops'")
	r.open(s).deliver(span(t, e, 0, 10))
}

func TestATriggerFillsARawTablesDomainUntilARowIsRefused(t *testing.T) {
	t.Parallel()
	r := newRig(t, shared)
	s := r.sink()
	e := r.acquire(s, "one", streamA)[0]
	r.exec(requiredDomain + `; alter table raw add team label, add check (position <> 15);
		create function fill() returns trigger language plpgsql as $$begin new.team = 'ops'; return new; end$$;
		create trigger fill before insert on raw for each row execute function fill()`)
	ses := r.open(s)
	ses.deliver(span(t, e, 0, 10))
	seq := ses.send(span(t, e, 10, 20))
	wantFatal(t, ses.failure(), `column "team" is not null, has no default`)
	if said := ses.said(seq); len(said) > 0 {
		t.Errorf("answered %+v", said)
	}
}
