package schemas

import (
	"errors"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twg-io/twg/host/contract/registry"
	"github.com/twg-io/twg/host/contract/spec"
	"github.com/twg-io/twg/sdk"
)

var avroByID = spec.Contract{Format: spec.Avro, Schema: registered, PrimaryKey: []string{"id"}}

// withPin runs f with schema 1 pinned, on a fake clock.
func withPin(t *testing.T, f func(*world)) {
	synctest.Test(t, func(t *testing.T) {
		w := &world{T: t}
		w.register("t-value", "", record("R", idField))
		w.must(w.load(avroByID))
		f(w)
	})
}

func TestThePinHoldsUntilTheNextStart(t *testing.T) {
	withPin(t, func(w *world) {
		version := w.loaded.Set.Tables()[0].Version
		second := w.register("t-value", "", record("R", `{"name":"n","type":"int","default":7}`, idField))
		records := []string{header(1) + "\x02", second + "\x06\x04"}
		w.expect(w.values(records...), `1 null`, `2 {"n":3}`)
		if newer, err := w.loaded.Newer(w.Context()); !slices.Equal(newer, []Pin{{"a", "t-value", 2, 2}}) {
			w.Error(newer, err)
		}

		w.must(w.load(avroByID))
		w.expect(w.values(records...), `7 1 null`, `3 2 null`)
		if newer, err := w.loaded.Newer(w.Context()); newer != nil || err != nil || w.loaded.Set.Tables()[0].Version == version {
			w.Error(newer, err, version)
		}

		first := avroByID
		first.Schema.Version = 1
		w.must(w.load(first))
		w.expect(w.columns(), "id int64", "other json?")
	})
}

func TestAnOutageNeverRefuses(t *testing.T) {
	withPin(t, func(w *world) {
		second := w.register("s", "", record("Other", idField))
		for _, status := range []int{503, 429, 401, 403, 404, 404, 200} {
			w.fake.FailWith(status)
			w.expect(w.values(second+"\x02"), `waits: registry "main": schema 2*`)
			w.expect(w.tombstones(second+"\x02"), `waits: *`)
			w.expect(w.values(header(1)+"\x02"), `1 null`)
			time.Sleep(time.Hour)
		}
		w.fake.FailWith(0)
		w.expect(w.values(second+"\x02"), `1 null`)
	})
}

func TestNotFoundRefusesAfterAMinute(t *testing.T) {
	withPin(t, func(w *world) {
		records := []string{header(2) + "\x04", header(3) + "\x06", header(4) + "\x08"}
		w.expect(w.values(records...), "waits: *")
		time.Sleep(59 * time.Second)
		w.expect(w.values(records...), "waits: *")
		w.register("s", "", record("JustInTime", idField))
		time.Sleep(time.Second)
		w.expect(w.values(records...), "2 null", `decode: registry "main": schema 3: not found*`, "decode: *")

		w.register("s", "", record("Restored", idField))
		time.Sleep(time.Minute)
		w.expect(w.values(records...), "2 null", "3 null", `decode: registry "main": schema 4: not found*`)
	})
}

func TestAnUnknownGUIDRefusesAfterAMinute(t *testing.T) {
	withPin(t, func(w *world) {
		w.loadFramed("header")
		w.expect(w.valuesWith(valueID, guid(9), "\x02"), "waits: *")
		time.Sleep(time.Minute)
		w.expect(w.valuesWith(valueID, guid(9), "\x02"), `decode: registry "main": schema 74776720-6661-6b65-2069-642000000009: not found*`)
	})
}

func TestOnlyAPinNeedsTheRegistryAtStart(t *testing.T) {
	withPin(t, func(w *world) {
		w.fake.FailWith(503)
		written, filed := avroByID, avroByID
		written.Columns = []spec.Column{{Column: sdk.Column{Name: "id", Type: sdk.Type{Kind: sdk.TypeInt64}}}}
		filed.Schema.File = w.file("r.avsc", record("R", idField))
		w.must(w.load(written, filed))
		w.offline = true
		w.must(w.load(avroByID))
		if w.expect(w.columns()); w.fake.Failed() > 0 {
			w.Error("the registry was asked")
		}
		w.offline = false
		if err := w.load(avroByID); !errors.Is(err, ErrUnavailable) {
			w.Error(err)
		}
	})
}

func TestTheCatalogForgetsTheOldest(t *testing.T) {
	const room = catalogBytes / entryBytes
	c := catalog{entries: map[registry.ID]entry{}}
	for id := range room + 10 {
		c.put(registry.ID{Number: id}, entry{})
		c.put(registry.ID{Number: id}, entry{})
	}
	if len(c.entries) != room || c.order[0].Number != 10 {
		t.Fatal(len(c.entries), c.order[0])
	}
}
