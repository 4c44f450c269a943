package ledger_test

import (
	"errors"
	"strings"
	"time"

	"pgregory.net/rapid"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
	"github.com/twg-io/twg/sdk/ledger"
)

const lane = "clean"

var (
	streamA = sdk.Stream{Topic: "t"}
	streamB = sdk.Stream{Topic: "t", Partition: 1}
	env     = ledger.Env{Now: func() time.Time { return time.Unix(1e9, 0) }, Random: func(b []byte) (int, error) { return copy(b, "a constant token"), nil }}
)

func within(from, next int64) coverage.Interval { return coverage.Interval{From: from, Next: next} }

func window(from, next int64) sdk.RecoveryWindow {
	return sdk.RecoveryWindow{Window: sdk.Window{Stream: streamA, From: from, Next: next}}
}

func must(t rapid.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func errOf[T any](_ T, err error) error { return err }

func noRows(*sdk.Batch, []sdk.RowRange) error { return nil }

// mapTable is a Table that counts its traffic.
type mapTable struct {
	entries      map[string][]byte
	calls, bytes int
}

func newTable() *mapTable { return &mapTable{entries: map[string][]byte{}} }

func (m *mapTable) count(value []byte) []byte {
	m.calls, m.bytes = m.calls+1, m.bytes+len(value)
	return value
}

func (m *mapTable) Get(key string) ([]byte, error)     { return m.count(m.entries[key]), nil }
func (m *mapTable) Put(key string, value []byte) error { m.entries[key] = m.count(value); return nil }
func (m *mapTable) Delete(key string) error            { m.count(nil); delete(m.entries, key); return nil }

func (m *mapTable) Scan(prefix string) (out [][]byte, _ error) {
	for key, value := range m.entries {
		if strings.HasPrefix(key, prefix) {
			out = append(out, m.count(value))
		}
	}
	return out, nil
}

// commit does to one stream all that a running pipeline does again and again.
func commit(tx *ledger.Tx, s sdk.Stream) error {
	acquired, err := tx.Acquire("host", []sdk.Stream{s})
	if err != nil {
		return err
	}
	at := tx.Raw(s).Set.End()
	b := &sdk.Batch{Rows: []sdk.RowRange{}, Spans: []sdk.Span{{Stream: s, From: at, Next: at + 10, Epoch: acquired[0].Epoch}},
		Cursors: []sdk.Cursor{{Stream: s, Position: at + 10, Token: []byte("token")}}}
	return errors.Join(errOf(tx.Write([]*sdk.Batch{b}, noRows)),
		tx.Record(lane, []sdk.CoverageRecord{{Stream: s, Held: []coverage.Interval{within(at, at+5)}, SetAside: []coverage.Interval{within(at+5, at+6)}, LiveFloor: at + 10}}))
}
