package deptest

import (
	"fmt"
	"testing"
)

func TestTheLedgerStaysPure(t *testing.T) {
	for imp, banned := range map[string]bool{"os": true, "crypto/rand": true, module + "/internal/faultpoint": true, module + "/sdk/coverage": false} {
		f, err := parse("sdk/ledger/x.go", fmt.Appendf(nil, "package x\nimport %q\n", imp))
		if err != nil {
			t.Fatal(err)
		}
		if got := breaches([]*file{f}); (len(got) > 0) != banned {
			t.Errorf("import of %s: %v", imp, got)
		}
	}
}
