package sink

import (
	"fmt"
	"strings"
	"testing"

	"github.com/twg-io/twg/sdk"
)

func nullable(name string, kind sdk.TypeKind) sdk.Column {
	return sdk.Column{Name: name, Type: sdk.Type{Kind: kind}, Nullable: true}
}

func orders() sdk.Contract {
	return sdk.Contract{Name: "orders", Version: "v1", PrimaryKey: []string{"id"}, Topics: []string{"orders"},
		Columns: []sdk.Column{{Name: "id", Type: sdk.Type{Kind: sdk.TypeInt64}}, nullable("amount", sdk.TypeInt64), nullable("note", sdk.TypeString)}}
}

func named(name string, topics ...string) sdk.Contract {
	c := orders()
	c.Name, c.Topics = name, topics
	return c
}

func configureTyped(mode, table string, contracts ...sdk.Contract) (sdk.Capabilities, sdk.Diagnostics) {
	return New().Configure(sdk.NewSettings(fmt.Appendf(nil, `{"dsn":"postgres://localhost/d","mode":%q,"table":%q}`, mode, table)).WithContracts(contracts))
}

func TestOnlyUpsertsRememberDeletes(t *testing.T) {
	_, diags := New().Configure(sdk.NewSettings([]byte(`{"dsn":"postgres://localhost/d","table":"t","remember_deletes":true}`)))
	if !strings.Contains(fmt.Sprint(diags), "Only upserts delete") {
		t.Errorf("got %v", diags)
	}
}

func TestTypedSettings(t *testing.T) {
	keyless := func(column string) []sdk.Contract {
		return []sdk.Contract{{Name: "c", Columns: []sdk.Column{nullable(column, sdk.TypeBool)}}}
	}
	two := []sdk.Contract{named("a", "x"), named("b", "x")}
	for _, c := range []struct {
		mode, table string
		contracts   []sdk.Contract
		want        string
	}{
		{"append", "t", keyless("a"), "[]"},
		{"upsert", "s.{contract}", two, "[]"},
		{"upsert", "t", []sdk.Contract{named("a", "x", "y")}, "[]"},
		{"merge", "t", keyless("a"), "upsert"},
		{"append", "t", nil, "needs a contract"},
		{"upsert", "t", keyless("a"), "needs a primary key"},
		{"append", "t", keyless("xmin"), "reserved name"},
		{"append", "t", keyless(strings.Repeat("ä", 32)), "63 bytes"},
		{"append", "{partition}", two, "Unknown placeholder"},
		{"append", "{topic}.t", two, "Unknown placeholder"},
		{"append", "{topic}", two, "would serve both"},
		{"append", "{topic}", []sdk.Contract{named("a", "x", "x_refused")}, `"x_refused" would serve both`},
	} {
		if _, diags := configureTyped(c.mode, c.table, c.contracts...); !strings.Contains(fmt.Sprint(diags), c.want) {
			t.Errorf("%s into %s: got %v, want %s", c.mode, c.table, diags, c.want)
		}
	}
}

func TestTypedOnlyWithAMode(t *testing.T) {
	raw, _ := New().Configure(sdk.NewSettings([]byte(`{"dsn":"postgres://localhost/d","table":"orders"}`)).WithContracts([]sdk.Contract{orders()}))
	if raw.Typed() || raw.KeepsRefused || !raw.Replayable {
		t.Errorf("without a mode: %+v", raw)
	}
	for _, mode := range []string{"append", "upsert"} {
		c, _ := configureTyped(mode, "{topic}", orders())
		if !c.Typed() || c.Replayable || !c.KeepsRefused || c.Upserts != (mode == "upsert") || c.CanonicalTargets[1] != raw.CanonicalTargets[0] {
			t.Errorf("%s: %+v", mode, c)
		}
	}
}
