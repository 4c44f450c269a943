//go:build services

package sink

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/twg-io/twg/plugins/postgres/typedtable"
	"github.com/twg-io/twg/sdk"
)

// A retry writes while it lists, so a lock that the listing kept could stop both for good.
func TestAListingOfRefusedRecordsHoldsNoLock(t *testing.T) {
	r := newTypedRig(t, "append")
	h, next := r.start(streamA), int64(0)
	// A worker's lock would pass for the listing's.
	r.query("alter table orders_refused set (autovacuum_enabled = off)")
	h.write(0, slices.Repeat([]event{undecodable}, 3*4096)...) // three pages
	r.fatal(h.sink.ListRefused(t.Context(), sdk.RefusedQuery{}, func(k *sdk.RefusedRecord) error {
		if k.Record.Position != next {
			return fmt.Errorf("position %d, want %d", k.Record.Position, next)
		}
		if next++; next == 4096 {
			r.query("begin; lock orders_refused nowait; delete from orders_refused where position < 9000; commit")
			next = 9000
		}
		return nil
	}))
	if next != 3*4096 {
		t.Errorf("it ended before position %d", next)
	}
}

func TestAListingOfRefusedRecordsCopiesNoPayload(t *testing.T) {
	r := newTypedRig(t, "append")
	h, size := r.start(streamA), 0
	h.write(0, slices.Repeat([]event{undecodable}, 100)...)
	r.query("alter table orders_refused alter payload set storage external") // compressed, they would fit in memory
	r.query("update orders_refused set payload = convert_to(repeat('x', 200000), 'utf8')")
	r.query("alter database " + r.query("select current_database()") + " set temp_file_limit = 0")
	err := h.sink.ListRefused(t.Context(), sdk.RefusedQuery{}, func(k *sdk.RefusedRecord) error { size += len(k.Record.Value); return nil })
	if err != nil || size != 100*200000 {
		t.Errorf("%d bytes: %v", size, err)
	}
}

// What still comes after all have been deleted was in memory.
func TestAListingOfRefusedRecordsHoldsFourMiB(t *testing.T) {
	for _, large := range []string{"payload = $X", "key = $X", "headers = array[array['h', $X]]", "detail = encode($X, 'escape')"} {
		t.Run(large, func(t *testing.T) {
			r := newTypedRig(t, "append")
			h, held := r.start(streamA), 0
			h.write(0, slices.Repeat([]event{undecodable}, 10)...)
			r.query("update orders_refused set " + strings.ReplaceAll(large, "$X", "convert_to(repeat('x', 1 << 20), 'utf8')"))
			err := h.sink.ListRefused(t.Context(), sdk.RefusedQuery{}, func(*sdk.RefusedRecord) error {
				held++
				r.query("delete from orders_refused")
				return nil
			})
			if err != nil || held != 4 {
				t.Errorf("%d records of 1 MiB: %v", held, err)
			}
		})
	}
}

// Between pages it is outside a transaction, for as long as its reader takes.
func TestAListingOfRefusedRecordsMayIdle(t *testing.T) {
	r := newTypedRig(t, "append")
	r.start(streamA)
	r.query("set idle_session_timeout = '1h'")
	_, err := typedtable.ListRefused(t.Context(), r.conn, []string{"orders_refused"}, sdk.RefusedQuery{})
	r.fatal(err)
	r.want("show idle_session_timeout", "0")
}
