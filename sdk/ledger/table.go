package ledger

import (
	"cmp"
	"fmt"
	"iter"
	"maps"
	"slices"

	"github.com/twg-io/twg/sdk"
)

// Table is a key/value table in a sink's target, seen through one open,
// serializable transaction. Keys are printable ASCII and case-sensitive. There
// is one entry for each account and for each window.
type Table interface {
	// Get returns nil for a key that is not there.
	Get(key string) ([]byte, error)
	// Scan returns the values of all keys with the prefix, in any order. The
	// prefix consists of letters and a slash.
	Scan(prefix string) ([][]byte, error)
	// Put inserts or replaces an entry.
	Put(key string, value []byte) error
	// Delete removes an entry, if it is there.
	Delete(key string) error
}

// Run calls f with the ledger in t, and stores the entries that f changed. The
// caller then commits, or rolls back after an error; what f has learned counts
// only if there was none. Nothing is kept between calls, so several processes
// may share a table.
func Run(t Table, env Env, f func(*Tx) error) error {
	src := &tableSource{table: t}
	tx := &Tx{env: env, base: src}
	err := f(tx)
	if err = cmp.Or(src.err, err); err != nil {
		return err
	}
	return save(t, tx.entries())
}

const (
	accountPrefix = "account/"
	windowPrefix  = "window/"
	nextIDKey     = "next-window"
)

func accountKey(k Key) string {
	return fmt.Sprintf("%s%+q/%+q/%+q/%+q/%d", accountPrefix, k.Lane, k.Stream.Cluster, k.Stream.Topic, k.Stream.Incarnation, k.Stream.Partition)
}

func windowKey(id uint64) string { return fmt.Sprintf("%s%d", windowPrefix, id) }

// entries returns the values that have changed; nil for those that are gone.
func (tx *Tx) entries() map[string][]byte {
	out := map[string][]byte{}
	for k, a := range tx.accounts {
		out[accountKey(k)] = encode(a, codeAccount)
	}
	for id, w := range tx.windows {
		out[windowKey(id)] = nil
		if w != nil {
			out[windowKey(id)] = encode(w, codeWindow)
		}
	}
	if tx.change.NextID != 0 {
		out[nextIDKey] = encode(&tx.change.NextID, number)
	}
	return out
}

func save(t Table, entries map[string][]byte) (err error) {
	for _, key := range slices.Sorted(maps.Keys(entries)) {
		if value := entries[key]; value == nil {
			err = t.Delete(key)
		} else {
			err = t.Put(key, value)
		}
		if err != nil {
			return fmt.Errorf("store ledger entry %s: %w", key, err)
		}
	}
	return nil
}

// tableSource reads entries as the rules ask for them. It keeps its first error
// for Run, so that the rules need not deal with I/O.
type tableSource struct {
	table    Table
	accounts map[Key]*Account
	err      error
}

func (s *tableSource) Account(k Key) *Account {
	if s.accounts[k] == nil {
		a, found := get(s, accountKey(k), codeAccount)
		if found && a.Key != k {
			s.ok(accountKey(k), sdk.Errorf(sdk.KindFatal, "", "the table answered with %s: it must compare keys byte by byte", accountKey(a.Key)))
		}
		a.Key = k
		put(&s.accounts, k, &a)
	}
	return s.accounts[k]
}

func (s *tableSource) Window(id uint64) (Window, bool) { return get(s, windowKey(id), codeWindow) }

func (s *tableSource) NextID() uint64 {
	id, _ := get(s, nextIDKey, number[uint64])
	return max(1, id)
}

func (s *tableSource) allAccounts() iter.Seq[*Account] {
	return scan(s, accountPrefix, func(c *coder, a **Account) { *a = &Account{}; codeAccount(c, *a) })
}

func (s *tableSource) allWindows() iter.Seq[Window] { return scan(s, windowPrefix, codeWindow) }

func get[T any](s *tableSource, key string, code func(*coder, *T)) (v T, found bool) {
	value, err := s.table.Get(key)
	found = s.ok(key, err) && value != nil && s.ok(key, decode(value, &v, code))
	return v, found
}

func scan[T any](s *tableSource, prefix string, code func(*coder, *T)) iter.Seq[T] {
	return func(yield func(T) bool) {
		values, err := s.table.Scan(prefix)
		s.ok(prefix+"*", err)
		for _, value := range values {
			var v T
			if !s.ok(prefix+"*", decode(value, &v, code)) || !yield(v) {
				return
			}
		}
	}
}

func (s *tableSource) ok(key string, err error) bool {
	if err != nil && s.err == nil {
		s.err = fmt.Errorf("read ledger entry %s: %w", key, err)
	}
	return s.err == nil
}
