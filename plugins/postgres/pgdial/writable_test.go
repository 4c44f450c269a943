//go:build services

package pgdial

import (
	"errors"
	"testing"
)

func TestStillWritable(t *testing.T) {
	conn, err := connect(t, start(t, nil).DSN(""))
	must(t, err)
	for _, step := range []struct {
		sql  string
		want error
	}{
		{"select", nil},
		{"set default_transaction_read_only = on", errReadOnly},
		{"begin read write", nil}, // has to be asked, as version 13 always has
	} {
		_, err := conn.Exec(t.Context(), step.sql)
		must(t, err)
		if err := StillWritable(t.Context(), conn); !errors.Is(err, step.want) {
			t.Errorf("after %s: %v, want %v", step.sql, err, step.want)
		}
	}
}
