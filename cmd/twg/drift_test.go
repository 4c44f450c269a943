package main

import (
	"context"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twg-io/twg/host/contract/schemas"
	"github.com/twg-io/twg/host/contract/spec"
	"github.com/twg-io/twg/test/services/schemaregistry"
)

func TestAReissuedSchemaIDRaisesOneAlarm(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var fake schemaregistry.Fake
		fake.Register("s", schemaregistry.Schema{Text: `"long"`})
		c := spec.Contract{Name: "c", Format: spec.Avro, Schema: spec.Schema{Subject: "s", Registry: &spec.Registry{URL: "http://registry.invalid"}}}
		loaded, err := schemas.Load(t.Context(), []spec.Contract{c}, spec.Routes{}, schemas.Options{Transport: &fake})
		if err != nil {
			t.Fatal(err)
		}
		time.AfterFunc(time.Second, func() {
			fake.Wipe()
			fake.Register("s", schemaregistry.Schema{Text: `"string"`})
		})
		ctx, cancel := context.WithTimeout(t.Context(), 3*driftEvery)
		defer cancel()
		var alarms []string
		(&drift{contracts: loaded}).watch(ctx, slog.New(slog.DiscardHandler), func(text string) { alarms = append(alarms, text) })
		if len(alarms) != 1 || !strings.HasPrefix(alarms[0], "registry has given id 1 to another schema") {
			t.Error(alarms)
		}
	})
}
