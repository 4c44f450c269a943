package main

import (
	"fmt"
	"os"
	"strings"
	"sync"
	"testing"

	"github.com/twg-io/twg/plugins/zerobus/delta"
	"github.com/twg-io/twg/plugins/zerobus/encode"
	"github.com/twg-io/twg/plugins/zerobus/sink"
	"github.com/twg-io/twg/plugins/zerobus/zerobustest"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/frame"
	"github.com/twg-io/twg/sdk/plugintest"
	"github.com/twg-io/twg/sdk/table/tabletest"
	"github.com/twg-io/twg/test/rig"
)

const rawTable = "main.shop.raw"

func TestAcceptance(t *testing.T) {
	t.Parallel()
	var worlds sync.Map
	plugintest.Sink(t, plugintest.SinkConfig{
		Binary: rig.Plugin(t, "plugins/zerobus"),
		Target: func(t testing.TB) plugintest.Target {
			w := newWorld(t, plainColumns, zerobustest.Options{Tables: []delta.Table{encode.Raw().Table(rawTable)}})
			set := w.settings(settings{"table": rawTable, "rows": "raw", "streams": 2, "retries": 0})
			worlds.Store(set, w)
			return plugintest.Target{Settings: set, ReadBack: w.rawRows, Touched: func() bool { return w.Counts() != zerobustest.Counts{} }}
		},
		Break: func(_ testing.TB, target plugintest.Target) func() {
			found, _ := worlds.Load(target.Settings)
			w := found.(*world)
			w.check(w.SetTable(ordersTableNamed(rawTable)))
			return func() { w.check(w.SetTable(encode.Raw().Table(rawTable))) }
		},
		Invalid: []string{`{"table":"orders"}`},
	})
}

func ordersTableNamed(name string) delta.Table {
	return delta.Table{Name: name, Columns: ordersTable(plainColumns).Columns}
}

func (w *world) rawRows() (out []plugintest.Row, _ error) {
	for _, row := range must(w.Rows(rawTable)) {
		r := row.Raw()
		record := frame.Record{Position: r.Position, TimestampMS: r.TimestampMS, Key: r.Key, Value: r.Value}
		for _, h := range r.Headers {
			record.Headers = append(record.Headers, frame.Header{Name: string(h.Name), Value: h.Value})
		}
		out = append(out, plugintest.Row{Topic: r.Topic, Partition: r.Partition, Record: record})
	}
	return out, nil
}

func TestTypedAcceptance(t *testing.T) {
	t.Parallel()
	plugintest.TypedSink(t, plugintest.TypedSinkConfig{Binary: rig.Plugin(t, "plugins/zerobus"), Target: func(t testing.TB) plugintest.TypedTarget {
		w := plainWorld(t)
		return plugintest.TypedTarget{Settings: w.settings(settings{"refused_table": refused}), ReadBack: func() (out []string, _ error) {
			for _, r := range must(w.Rows(orders)) {
				out = append(out, fmt.Sprintf("%s=%s", r["id"], r["name"]))
			}
			return out, nil
		}}
	}}, tabletest.Rows)
}

func TestSettings(t *testing.T) {
	plugintest.Documented(t, string(must(os.ReadFile("../../docs/plugins/zerobus.md"))), sink.New().Describe().Schema)
	w := plainWorld(t)
	cases := map[string][]string{w.settings(nil): nil}
	for name, values := range map[string][]any{
		"endpoint":      {"", nil, w.Endpoint + "/path", strings.Replace(w.Endpoint, "http", "ftp", 1)},
		"workspace_url": {strings.Replace(w.WorkspaceURL, "//", "//u:hunter2@", 1)},
		"table":         {"orders", "a.b.c/d", "a.b.{contract}"},
		"refused_table": {"a.b", strings.ToUpper(orders)},
		"encoding":      {"proto", "avro"},
		"proxy":         {"u:hunter2"},
		"streams":       {0},
	} {
		for _, v := range values {
			cases[w.settings(settings{name: v})] = []string{name}
		}
	}
	plugintest.Settings(t, func() sdk.Plugin { return sink.New() }, cases, func(c sdk.Capabilities) string {
		if !c.Durable || !c.AppendOnly || c.Replayable || c.KeepsRefused {
			return "want durable and append-only, and no more"
		}
		return ""
	}, "hunter2", zerobustest.ClientSecret)
}
