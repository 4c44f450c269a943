//go:build services

package typed

import (
	"errors"
	"fmt"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/twg-io/twg/host/contract/registry"
	"github.com/twg-io/twg/host/contract/spec"
	"github.com/twg-io/twg/internal/devkafka"
	"github.com/twg-io/twg/test/rig"
	"github.com/twg-io/twg/test/services/schemaregistry"
)

func TestExamples(t *testing.T) {
	fake := httptest.NewServer(&schemaregistry.Fake{})
	t.Cleanup(fake.Close)
	s := startServers(t, fake.URL)
	s.run(t, withRegistry)
	s.run(t, cases{"earthquakes": earthquakes, "protobuf": protobuf, "headers": idsInHeaders})
	s.run(t, withTrails)
}

type cases map[string]func(*world)

// withRegistry hold for the fake and for a real one.
var withRegistry = cases{"avro": schemaChangesDuringAnOutage, "debezium": debezium, "types": everyType, "missing": missingSchemas}

func (s *servers) run(t *testing.T, all cases) {
	for name, f := range all {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f(newWorld(t, s))
		})
	}
}

func earthquakes(w *world) {
	w.startBroker(devkafka.Load{Topic: "earthquakes", File: "../../examples/data/earthquakes.ndjson", Key: "id"})
	w.catchUp(examples + "typed-postgres.hcl")
	w.expect("select count(*), count(distinct id) from earthquakes", "1707|1707")
	w.expect("select id, place, mag::float8, time, longitude, latitude, depth from earthquakes order by mag desc nulls last limit 1",
		"us1000chhc|22km NNE of Hualian, Taiwan|6.4|2018-02-06 15:50:42.4+00|121.653|24.1737|10.64")
}

func schemaChangesDuringAnOutage(w *world) {
	w.produce("first_orders", "payment")
	host := rig.Start(w.t, w.twg("run", examples+"avro-registry.hcl"))
	w.await(host, "select id from orders", "1")

	w.outage.Store(true)
	w.produce("orders_with_channel")
	host.Eventually("a request for the new schema", func() bool { return w.turnedAway.Load() > 0 })
	for payments := 2; payments <= 3; payments++ {
		w.produce("payment")
		w.await(host, "select sum(amount) from payments", fmt.Sprintf("0.%d0", payments))
	}
	host.Eventually("a report of the outage", func() bool { return strings.Contains(host.Said(), "HTTP 503") })
	w.expect("select id from orders", "1")

	w.outage.Store(false)
	w.await(host, "select count(*) from orders", "3")
	host.Stop()

	w.produce("orders_with_channel")
	w.catchUp(examples + "avro-registry.hcl")
	w.expect("select id, channel, other from orders order by _twg_position", "1||", `3||{"channel": "web"}`, "4||", "3|web|", "4|store|")
	w.expect("select position, reason, rule from orders_refused", "1|dq|not_negative")
}

func protobuf(w *world) {
	w.produce("readings")
	w.catchUp(examples + "protobuf.hcl")
	w.expect("select sensor, measured_at, celsius, humidity, power, labels from readings order by 1",
		`attic|1969-07-20 20:17:40.123+00|-1.5|0|BATTERY|{"floor": "2"}`, "cellar||0||POWER_UNSPECIFIED|{}")
	w.expect("select position, reason from readings_refused", "5|decode")
	w.expect("select obj_description('readings'::regclass) like '%What a sensor has measured.%'", "t")
}

func debezium(w *world) {
	w.produce("changes")
	w.catchUp(examples + "debezium.hcl")
	w.expect("select id, notes, balance, born, seen, joined, settings, other from customers",
		`1|a long text|-7.25|1969-12-31|1970-01-01 00:00:00.000001|2020-01-01 00:00:00+00|{"a": 1}|`)
	w.expect("select detail from customers_refused")

	out, err := w.twg("contract", "infer", "--registry", w.proxy.URL, "--subject", "shop.public.customers-value").CombinedOutput()
	for _, want := range []string{`"debezium"`, `["id"]`, `"decimal(38,2)"`} {
		if err != nil || !strings.Contains(string(out), want) {
			w.t.Errorf("the inferred contract lacks %s: %v\n%s", want, err, out)
		}
	}
}

func idsInHeaders(w *world) {
	w.produce("changes_with_headers", "every_avro", "every_protobuf_with_headers", "every_json")
	w.catchUp(w.withHeaderFraming(examples + "debezium.hcl"))
	w.expect("select id, notes, balance from customers", "1|a long text|-7.25")
	w.expect("select detail from customers_refused")
	w.catchUp(w.withHeaderFraming("test/typed/testdata/every.hcl"))
	w.expect("select id, place from every_protobuf order by 1", "0|", `7|{"city": "Köln"}`)
}

func (w *world) withHeaderFraming(file string) string {
	text, err := os.ReadFile("../../" + file)
	must(w.t, err)
	edited := filepath.Join(w.t.TempDir(), "p.hcl")
	must(w.t, os.WriteFile(edited, regexp.MustCompile(`(?m)^contract .*{$`).ReplaceAll(text, []byte("$0\nframing = \"header\"")), 0o600))
	return edited
}

func everyType(w *world) {
	w.produce("every_avro", "every_protobuf", "every_json")
	w.catchUp("test/typed/testdata/every.hcl")
	w.expect("select detail from every_avro_refused union select detail from every_protobuf_refused")
	w.expect("select id, nan, raw, amount, rate, uuid from every_avro",
		`-9007199254740993|NaN|\x00ff|-999999999999999999999999999999999999.99|-0.001|00000000-0000-0000-0000-000000000001`)
	w.expect("select day, clock, at, wall from every_avro", "0001-01-01|23:59:59.999999|1969-07-20 20:17:40.123+00|1969-07-20 20:17:40.123")
	w.expect("select suit, either, counts, places, chain, other from every_avro",
		`HEARTS|"😀"|{"k": 9007199254740993}|[{"city": "Köln"}]|{"next": {"next": null}}|`)

	plain := `-9007199254740993|18446744073709551615|NaN|\x00ff|[-1, 300]|{"-2": "b"}|{"city": "Köln"}|t|f|`
	w.expect("select id, big, nan, raw, list, names, place, word is null, flag, other from every_protobuf", plain, plain)
	w.expect("select distinct at, at_ns, took, zero, day from every_protobuf", "1969-12-31 23:59:59.000001+00|1|-1.000000005|0|0001-01-01")

	w.expect("select id, at from every_json", "9007199254740993|1969-07-20 20:17:40.123+00")
}

func missingSchemas(w *world) {
	w.produce("payment")
	client, err := registry.New(spec.Registry{URL: w.registry}, nil)
	must(w.t, err)
	astray, err := registry.New(spec.Registry{URL: w.registry + "/astray"}, nil)
	must(w.t, err)
	notFound := func(_ *registry.Schema, err error) bool {
		w.t.Log(err)
		return errors.Is(err, registry.ErrNotFound)
	}
	if ctx := w.t.Context(); !notFound(client.ByID(ctx, registry.ID{Number: 9999})) || !notFound(client.BySubject(ctx, "gone", 0)) ||
		!notFound(client.BySubject(ctx, "payments-value", 9)) || notFound(astray.ByID(ctx, registry.ID{Number: 1})) {
		w.t.Error("the last answer was misjudged")
	}
}
