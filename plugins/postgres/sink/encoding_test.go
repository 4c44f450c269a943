//go:build services

package sink

import (
	"fmt"
	"strings"
	"testing"

	"github.com/twg-io/twg/sdk"
)

func encodedRig(t *testing.T, encoding string) *typedRig {
	t.Parallel()
	name := fmt.Sprint("encoded", databases.Add(1))
	(&rig{t: t, dsn: shared.DSN("")}).exec("create database " + name + " template template0 locale 'C' encoding " + encoding)
	db := &rig{t: t, dsn: shared.DSN(name)}
	return &typedRig{db, db.connect(), "append", "orders", []sdk.Contract{orders()}}
}

func TestTypedCharactersThatTheDatabaseLacks(t *testing.T) {
	r := encodedRig(t, "LATIN1")
	h := r.start()
	b := h.batch(0, put(1, 1, "ä"), put(2, 2, "😀"), undecodable)
	b.Typed.Whole, b.Typed.Refused[0].Detail = true, "😀"
	h.deliver(b)
	r.want(kept, "1|sink| 2|decode|")
}

func TestEscapableColumnsTakeAnyCharacter(t *testing.T) {
	for encoding, want := range map[string]string{"LATIN1": `5\u20ac|\U0001f600\u2028<\u20ac`, "UTF8": "5€|😀\u2028<\\u20ac", "SQL_ASCII": "5€|😀\u2028<\\u20ac"} {
		t.Run(encoding, func(t *testing.T) {
			r := encodedRig(t, encoding)
			r.contracts = []sdk.Contract{{Name: "orders", Columns: []sdk.Column{
				{Name: "detail", Type: sdk.Type{Kind: sdk.TypeString}, Escapable: true},
				{Name: "headers", Type: sdk.Type{Kind: sdk.TypeJSON}, Escapable: true},
			}}}
			r.start().write(0, put("5€", `["😀\u2028\u003c\\u20ac"]`))
			r.want("select detail, headers->>0 from orders", want)
		})
	}
}

func TestSQLASCIITakesTheEscapesOfJSON(t *testing.T) {
	r := encodedRig(t, "SQL_ASCII")
	r.contracts = []sdk.Contract{{Name: "orders", Columns: []sdk.Column{{Name: "j", Type: sdk.Type{Kind: sdk.TypeJSON}}}}}
	r.start().write(0, put(`["\u00E9\ud83d\ude00\u0022\u0141\\u00e9"]`))
	r.want("select j->>0 from orders", `é😀"Ł\u00e9`)
}

func TestADocThatTheDatabaseCannotHoldIsExplained(t *testing.T) {
	r := encodedRig(t, "LATIN1")
	r.contracts[0].Doc = "Prices in €"
	r.refusesToStart("cannot hold a name or a doc")
}

func TestAStreamThatTheDatabaseCannotHoldIsNamed(t *testing.T) {
	r := encodedRig(t, "LATIN1")
	_, err := r.sink().Coverage(t.Context(), sdk.LaneRaw, []sdk.Stream{{Topic: "Köln"}, {Topic: "Łódź"}})
	if err == nil || !strings.Contains(err.Error(), "the name of Łódź") {
		t.Error(err)
	}
}

func TestQuotingAllIdentifiersChangesNothing(t *testing.T) {
	r := newTypedRig(t, "append")
	r.dsn += "&quote_all_identifiers=on"
	r.start().write(0, put(1, 1))
	r.want("select count(*) from orders", "1")
}
