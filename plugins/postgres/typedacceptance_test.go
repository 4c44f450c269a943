//go:build services

package main

import (
	"fmt"
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/twg-io/twg/sdk/plugintest"
	"github.com/twg-io/twg/sdk/table/tabletest"
	"github.com/twg-io/twg/test/rig"
	"github.com/twg-io/twg/test/services/postgres"
)

func acceptTyped(t *testing.T, server *postgres.Server, mode string) {
	target := func(t testing.TB) plugintest.TypedTarget { return typedTarget(t, server.DSN(""), mode) }
	plugintest.TypedSink(t, plugintest.TypedSinkConfig{Binary: rig.Plugin(t, "plugins/postgres"), Target: target}, tabletest.Rows)
}

func typedTarget(t testing.TB, dsn, mode string) plugintest.TypedTarget {
	table := fmt.Sprint("orders", databases.Add(1))
	return plugintest.TypedTarget{
		Settings: fmt.Sprintf(`{"dsn":%q,"table":%q,"mode":%q}`, dsn, table, mode),
		Forbid:   func() error { return run(dsn, "alter table "+table+" add check (name <> 'forbidden')") },
		ReadBack: func() ([]string, error) {
			conn, err := pgx.Connect(t.Context(), dsn)
			if err != nil {
				return nil, err
			}
			defer conn.Close(t.Context())
			rows, _ := conn.Query(t.Context(), "select id || '=' || name from "+table)
			return pgx.CollectRows(rows, pgx.RowTo[string])
		},
	}
}
