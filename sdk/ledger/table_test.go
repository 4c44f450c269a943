package ledger_test

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/ledger"
	"github.com/twg-io/twg/test/lockstep"
)

// tableSink is the smallest sink on a Table.
type tableSink struct{ ledger.Store }

func (s tableSink) Prune(ctx context.Context, prunes []sdk.Prune, dryRun bool) (out []sdk.Pruned, err error) {
	err = s.Store(ctx, !dryRun, func(tx *ledger.Tx) error {
		out, err = tx.Prune(prunes, dryRun, func(p sdk.Prune) (floor, rows int64, _ error) {
			for _, i := range tx.Raw(p.Stream).Set.HeldWithin(within(0, p.Below)) {
				rows += i.Next - i.From
			}
			return p.Below, rows, nil
		})
		return err
	})
	return out, err
}

func TestATableAnswersLikeMemory(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		table, now := newTable(), time.Unix(1e9, 0)
		s := tableSink{func(_ context.Context, _ bool, f func(*ledger.Tx) error) error {
			return ledger.Run(table, ledger.Env{Now: func() time.Time { return now }, Random: rand.Read}, f)
		}}
		write := func(b *sdk.Batch) sdk.OutcomeKind {
			var receipts []sdk.Receipt
			must(t, s.Store(t.Context(), true, func(tx *ledger.Tx) (err error) { receipts, err = tx.Write([]*sdk.Batch{b}, noRows); return err }))
			return receipts[0].Outcomes[0].Kind
		}
		lockstep.Run(t, lockstep.Subject{Store: s, Write: write, Pass: func(d time.Duration) { now = now.Add(d) }})
	})
}

// oddStream has names that are no text.
var oddStream = sdk.Stream{Cluster: "\xff\x00", Topic: `a"/ü`, Incarnation: "i", Partition: -1}

// sampleTable has something in every field.
func sampleTable(t *testing.T) *mapTable {
	table, w := newTable(), window(6, 10)
	w.Stream, w.RetrySetAside = oddStream, true
	must(t, ledger.Run(table, env, func(tx *ledger.Tx) error {
		return errors.Join(commit(tx, oddStream), errOf(tx.PlanWindows(lane, []sdk.RecoveryWindow{w})),
			errOf(tx.ClaimWindow(sdk.WindowClaim{Lane: lane, Holder: "worker", TTL: time.Minute})),
			errOf(tx.Prune([]sdk.Prune{{Stream: oddStream, Below: 3}}, false, func(sdk.Prune) (int64, int64, error) { return 3, 3, nil })))
	}))
	return table
}

// Sinks keep these bytes, so they may only change with the format's number.
func TestTheStoredFormatStays(t *testing.T) {
	table, got := sampleTable(t), ""
	for _, key := range slices.Sorted(maps.Keys(table.entries)) {
		got += fmt.Sprintf("%s %x\n", key, table.entries[key])
	}
	want, err := os.ReadFile("testdata/format1.txt")
	if must(t, err); got != string(want) {
		t.Errorf("stored:\n%swant:\n%s", got, want)
	}
}

func touchEverything(tx *ledger.Tx) error {
	return errors.Join(commit(tx, oddStream), errOf(tx.PlanWindows(lane, []sdk.RecoveryWindow{window(0, 1)})))
}

func TestADamagedEntryIsNamedAndNothingIsStored(t *testing.T) {
	must(t, ledger.Run(sampleTable(t), env, touchEverything))
	for key, value := range sampleTable(t).entries {
		for i := range value {
			flipped := slices.Clone(value)
			flipped[i] ^= 1
			for _, damaged := range [][]byte{flipped, value[:i]} {
				table := sampleTable(t)
				table.entries[key] = damaged
				before := maps.Clone(table.entries)
				err := ledger.Run(table, env, touchEverything)
				if sdk.KindOf(err) != sdk.KindFatal || !strings.Contains(err.Error(), key) || !reflect.DeepEqual(before, table.entries) {
					t.Fatalf("%s damaged at byte %d: %v", key, i, err)
				}
			}
		}
	}
}

type unreadable struct{ *mapTable }

func (unreadable) Get(string) ([]byte, error) { return nil, io.ErrClosedPipe }

func TestAFailedReadIsNotTakenForAStaleEpoch(t *testing.T) {
	err := ledger.Run(unreadable{newTable()}, env, func(tx *ledger.Tx) error { return tx.Raw(streamA).Fence(sdk.Epoch{Number: 1}) })
	if !errors.Is(err, io.ErrClosedPipe) || sdk.KindOf(err) != sdk.KindRetryable {
		t.Error(err)
	}
}
