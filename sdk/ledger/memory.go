package ledger

import (
	"context"
	"sync"

	"github.com/twg-io/twg/sdk"
)

// Memory is a recovery store for tests. It keeps no rows, and is safe for
// concurrent use.
type Memory struct {
	Store
	env   Env
	mu    sync.Mutex
	state State
}

var _ sdk.RecoveryStore = (*Memory)(nil)

// NewMemory returns an empty store.
func NewMemory(env Env) *Memory {
	m := &Memory{env: env}
	m.Store = func(_ context.Context, _ bool, f func(*Tx) error) error { return m.Update(f) }
	return m
}

// Update runs f in a transaction, and keeps its changes unless it fails.
func (m *Memory) Update(f func(*Tx) error) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	tx := m.state.Begin(m.env)
	if err := f(tx); err != nil {
		return err
	}
	m.state.Apply(tx.Change())
	return nil
}

// Apply adds a change without checking it, to set a test's scene.
func (m *Memory) Apply(c Change) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.state.Apply(c)
}

// Prune implements sdk.RecoveryStore. Without rows, it counts none and finds
// none too young.
func (m *Memory) Prune(ctx context.Context, prunes []sdk.Prune, dryRun bool) ([]sdk.Pruned, error) {
	return answer(ctx, m.Store, !dryRun, func(tx *Tx) ([]sdk.Pruned, error) {
		return tx.Prune(prunes, dryRun, func(p sdk.Prune) (int64, int64, error) { return p.Below, 0, nil })
	})
}
