//go:build services

package sink

import "testing"

func TestASecondDeferrableKeyIsNamedAtTheStart(t *testing.T) {
	t.Parallel()
	r := newRig(t, shared)
	e := r.acquire(r.sink(), "one", streamA)[0]
	r.exec(`alter table raw add constraint "Late" unique (_twg_record_id) include (topic) deferrable,
		add unique (position) deferrable, add unique (_twg_record_id, topic) deferrable, add check (position <> 15)`)
	ses := r.open(r.sink())
	remedy := waits.await(t, `public.raw has a deferrable key.*(alter table \S+ drop constraint "Late";)`)[1]
	ses.deliver(span(t, e, 0, 10))
	r.exec(remedy)
	if got := refusals(ses.answer(ses.send(span(t, e, 10, 20)), 1)[0]); got != "[15]" {
		t.Errorf("refused %s", got)
	}
}
