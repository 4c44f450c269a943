package ledger

import (
	"iter"
	"maps"
	"slices"
)

// State is a whole ledger in memory: the sum of the changes that were applied.
// The zero State is empty. Apply must not run beside any other use of it.
type State struct {
	accounts map[Key]*Account
	windows  map[uint64]Window
	nextID   uint64
}

// Begin starts a transaction, which leaves s as it is. Its Change is right only
// if no other is applied before it.
func (s *State) Begin(env Env) *Tx { return &Tx{env: env, base: s} }

// Apply adds a change without checking it.
func (s *State) Apply(c Change) {
	for _, d := range c.Deltas {
		s.open(d.Key).Apply(d)
	}
	for _, w := range c.Windows {
		if _, known := s.windows[w.ID]; !known {
			a := s.open(w.key())
			a.windows = append(a.windows, w.ID)
		}
		put(&s.windows, w.ID, w)
	}
	for _, id := range c.Gone {
		s.drop(id)
	}
	s.nextID = max(s.nextID, c.NextID)
}

func (s *State) open(k Key) *Account {
	if s.accounts[k] == nil {
		put(&s.accounts, k, &Account{Key: k})
	}
	return s.accounts[k]
}

func (s *State) drop(id uint64) {
	if w, known := s.windows[id]; known {
		s.open(w.key()).forget(id)
		delete(s.windows, id)
	}
}

func (a *Account) forget(window uint64) {
	a.windows = slices.DeleteFunc(a.windows, func(id uint64) bool { return id == window })
}

// Snapshot is the change that turns an empty State into s: a log's checkpoint.
func (s *State) Snapshot() Change {
	c := Change{NextID: s.nextID, Windows: slices.SortedFunc(maps.Values(s.windows), compareWindows)}
	for _, k := range slices.SortedFunc(maps.Keys(s.accounts), compareKeys) {
		if d := s.accounts[k].snapshot(); !d.empty() {
			c.Deltas = append(c.Deltas, d)
		}
	}
	return c
}

// Account returns an account, which is empty if nothing is known of it.
func (s *State) Account(k Key) *Account {
	if a := s.accounts[k]; a != nil {
		return a
	}
	return &Account{Key: k}
}

// Window looks a window up by its id.
func (s *State) Window(id uint64) (Window, bool) {
	w, ok := s.windows[id]
	return w, ok
}

// NextID is the id that the next window will get.
func (s *State) NextID() uint64 { return max(1, s.nextID) }

func (s *State) allAccounts() iter.Seq[*Account] { return maps.Values(s.accounts) }
func (s *State) allWindows() iter.Seq[Window]    { return maps.Values(s.windows) }

// put makes the map when it is first needed.
func put[K comparable, V any](m *map[K]V, k K, v V) {
	if *m == nil {
		*m = map[K]V{}
	}
	(*m)[k] = v
}
