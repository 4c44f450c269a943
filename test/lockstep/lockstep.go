// Package lockstep tests a recovery store against sdk/ledger: both get the same
// random calls, and must give the same answers.
package lockstep

import (
	"time"

	"pgregory.net/rapid"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/ledger"
)

// Subject is the store under test.
type Subject struct {
	Store sdk.RecoveryStore
	// Name sets this run's streams and lanes apart, if runs share a target.
	Name string
	// Write sends a batch of one span and returns its outcome.
	Write func(*sdk.Batch) sdk.OutcomeKind
	// Pass lets time pass for leases. It is nil for a store without a clock.
	Pass func(time.Duration)
	// Reopen, if set, returns the store as a new process finds it.
	Reopen func() sdk.RecoveryStore
	// WholeFiles says that Prune may stop short of what it was asked for.
	WholeFiles bool
}

// pair is a subject and the ledger beside it.
type pair struct {
	Subject
	t     *rapid.T
	model *ledger.Memory
	now   time.Time

	streams []sdk.Stream
	lanes   []string
	epochs  map[sdk.Stream][]sdk.Epoch // newest first
	tokens  [][16]byte                 // the subject's, for the model to issue
	rows    map[sdk.Stream][]int64
	ids     map[uint64]uint64    // the model's window ids to the subject's
	seen    []sdk.RecoveryWindow // the model's claims, newest first
}

// Run makes one random sequence of calls.
func Run(t *rapid.T, s Subject) {
	p := newPair(t, s)
	p.acquireThese(p.streams[:1])
	steps := map[string]func(*rapid.T){}
	for name, step := range map[string]func(){
		"acquire": p.acquire, "write": p.write, "write more": p.write, "void": p.recordRaw, "prune": p.prune,
		"record": p.record, "record more": p.record, "plan": p.plan, "plan more": p.plan, "claim": p.claim,
		"claim watched": p.claimWatched, "renew": p.renew, "complete": p.complete, "work": p.work, "wait": p.wait, "misuse": p.misuse,
	} {
		steps[name] = func(*rapid.T) { step() }
	}
	t.Repeat(steps)
	p.reopen()
	p.compareAll()
}

func newPair(t *rapid.T, s Subject) *pair {
	p := &pair{Subject: s, t: t, now: time.Unix(1e9, 0), lanes: []string{"a" + s.Name, "b" + s.Name},
		streams: []sdk.Stream{{Cluster: s.Name, Topic: "t", Partition: 1}, {Cluster: s.Name, Topic: "t"}},
		epochs:  map[sdk.Stream][]sdk.Epoch{}, rows: map[sdk.Stream][]int64{}, ids: map[uint64]uint64{}}
	env := ledger.Env{Random: p.nextToken}
	if s.Pass != nil {
		env.Now = func() time.Time { return p.now }
	}
	p.model = ledger.NewMemory(env)
	return p
}

func (p *pair) nextToken(b []byte) (int, error) {
	n := copy(b, p.tokens[0][:])
	p.tokens = p.tokens[1:]
	return n, nil
}

func (p *pair) wait() {
	d := time.Duration(p.number("hours", 1, 3)) * time.Hour
	if p.now = p.now.Add(d); p.Pass != nil {
		p.Pass(d)
	}
	p.reopen()
}

func (p *pair) reopen() {
	if p.Reopen != nil {
		p.Store = p.Reopen()
	}
}
