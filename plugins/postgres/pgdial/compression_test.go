//go:build services

package pgdial

import "testing"

func TestLargeValuesGetLZ4UnlessSomebodyChose(t *testing.T) {
	s := start(t, nil)
	admin, err := connect(t, s.DSN(""))
	must(t, err)
	for _, c := range []struct{ name, role, database, dsn, column, want string }{
		{name: "nobody", want: "lz4"},
		{name: "dsn", dsn: "&default_toast_compression=pglz", want: "pglz"},
		{name: "role", role: "set default_toast_compression = pglz", want: "pglz"},
		{name: "column", column: "compression pglz", want: "pglz"},
		{name: "hidden", database: "revoke select on pg_settings from public", want: "pglz"},
	} {
		t.Run(c.name, func(t *testing.T) {
			exec := func(sql string) {
				_, err := admin.Exec(t.Context(), sql)
				must(t, err)
			}
			role := "by_" + c.name
			exec("create role " + role + " login; " + c.database)
			if c.role != "" {
				exec("alter role " + role + " " + c.role)
			}
			conn, err := connect(t, s.DSN("")+"&user="+role+c.dsn)
			must(t, err)
			_, err = conn.Exec(t.Context(), "create temporary table large (value text "+c.column+"); insert into large values (repeat('x', 5000))")
			must(t, err)
			var got string
			must(t, conn.QueryRow(t.Context(), "select pg_column_compression(value) from large").Scan(&got))
			if got != c.want {
				t.Errorf("compressed with %s, want %s", got, c.want)
			}
		})
	}
}
