//go:build services

package sink

import "testing"

const requiredDomain = `create domain required as text not null; create domain label as required;
	create domain checked as text check (value is not null); create domain short as text check (length(value) < 9)`

func TestATypedTableNeedsADefaultForARequiredDomain(t *testing.T) {
	r := newTypedRig(t, "", requiredDomain, "create domain serial_number as bigint not null")
	for _, r.mode = range []string{"append", "upsert"} {
		r.sub(r.mode, func(r *typedRig) {
			r.query("create table $T (id serial_number primary key, nick short, team label, teams label[], site checked)")
			r.refusesToStart(`column "team" has the domain label, which takes no null`)
			r.query("alter table $T alter team set default 'ops'")
			r.refusesToStart(`column "site" has the domain checked, which takes no null`)
			r.query("alter table $T alter site set default 'here'")
			r.start().write(0, put(1, 2))
			r.want("select id, team from $T", "1|ops")
		})
	}
}

func TestARawTablesRequiredDomainRejectsNoRows(t *testing.T) {
	t.Parallel()
	r := newRig(t, shared)
	e := r.acquire(r.sink(), "one", streamA)[0]
	r.exec(requiredDomain + "; alter table raw add nick short, add team checked, add teams label[], add constraint odd check (position <> 15)")
	s := r.sink()
	ses := r.open(s)
	waits.await(t, `column "team" of public.raw has a domain that takes no null`)
	ses.deliver(span(t, e, 0, 10))
	seq := ses.send(span(t, e, 10, 20))
	wantFatal(t, ses.failure(), `column "team" has a domain that takes no null`)
	if said := ses.said(seq); len(said) > 0 {
		t.Errorf("answered %+v", said)
	}
}

func TestADefaultFillsARawTablesRequiredDomain(t *testing.T) {
	t.Parallel()
	r := newRig(t, shared)
	s := r.sink()
	e := r.acquire(s, "one", streamA)[0]
	r.exec(requiredDomain + `; alter domain label set default 'ops';
		alter table raw add team label, add site required default 'here', add sites required[], add nick short, add check (position <> 15)`)
	ses := r.open(s)
	out := ses.answer(ses.send(span(t, e, 0, 20)), 1)
	if got, filled := refusals(out[0]), r.number("select count(*) from raw where team = 'ops' and site = 'here'"); got != "[15]" || filled != 19 {
		t.Errorf("refused %s and filled %d rows", got, filled)
	}
}
