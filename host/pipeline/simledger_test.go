package pipeline

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"reflect"
	"time"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/ledger"
)

// This file connects the world to sdk/ledger, which makes every decision of raw's
// store. The world only judges them, and bends them where it has a flaw on purpose.

// simRules is the ledger as a store. The lock is held in all its calls.
type simRules struct{ ledger.Store }

func (simRules) Prune(context.Context, []sdk.Prune, bool) ([]sdk.Pruned, error) {
	return nil, errors.ErrUnsupported
}

func (s *sim) rules() simRules {
	return simRules{func(_ context.Context, _ bool, f func(*ledger.Tx) error) error {
		tx := s.tx()
		err := f(tx)
		if err == nil {
			s.ledger.Apply(tx.Change())
		}
		return err
	}}
}

func (s *sim) tx() *ledger.Tx {
	env := ledger.Env{Now: s.now, Random: s.token}
	if s.noClock {
		env.Now = nil
	}
	return s.ledger.Begin(env)
}

// now is the store's clock, which somebody may set. The lock is held.
func (s *sim) now() time.Time { return time.Now().Add(s.clock) }

func (s *sim) token(b []byte) (int, error) {
	s.seq++
	binary.BigEndian.PutUint64(b, s.seq)
	return len(b), nil
}

// raw is what the store knows of the stream. The lock is held.
func (p *simStream) raw() *ledger.Account { return p.s.ledger.Account(ledger.RawKey(p.key)) }

// book changes that. The lock is held.
func (p *simStream) book(d ledger.Delta) {
	d.Key = ledger.RawKey(p.key)
	p.s.ledger.Apply(ledger.Change{Deltas: []ledger.Delta{d}})
}

// decide makes a call at the ledger. Where the world has a real store, that goes
// first and has to agree. The lock is held.
func decide[T any](h *simHost, call func(sdk.RecoveryStore) (T, error)) (T, error) {
	if h.s.mem == nil {
		return call(h.s.rules())
	}
	got, err := call(h.disk())
	if sdk.KindOf(err) == sdk.KindRetryable {
		return got, err
	}
	if want, wantErr := call(h.s.rules()); sdk.KindOf(err) != sdk.KindOf(wantErr) || !sameAnswer(got, want) {
		h.s.wrong("INV8: the store answers %+v, %v; it should be %+v, %v", got, err, want, wantErr)
	}
	return got, err
}

// consult is decide for a host's call that needs no judging.
func consult[T any](ctx context.Context, r simRaw, op, lane string, call func(sdk.RecoveryStore) (T, error)) (out T, _ error) {
	err := r.try(ctx, op, lane, func() (err error) { out, err = decide(r.h, call); return err })
	return out, err
}

// sameAnswer takes an empty list for none.
func sameAnswer[T any](a, b T) bool { return reflect.DeepEqual(a, b) || fmt.Sprint(a, b) == "[] []" }
