package typedtable

import (
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"
)

func TestOnlyItsOwnFaultsAreBlamedOnASideTable(t *testing.T) {
	for code, blamed := range map[string]bool{"42703": true, "XX000": false} {
		if err := sideProblem("t", "", &pgconn.PgError{Code: code}); strings.Contains(err.Error(), "Rename that table") != blamed {
			t.Errorf("%s: %v", code, err)
		}
	}
}
