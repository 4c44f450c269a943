//go:build services

package operator

import (
	"strings"
	"testing"
)

func TestAResendThatWouldGiveNoRowCanBeRepeated(t *testing.T) {
	w := newTypedWorld(t, "append", false)
	w.source.add(order(1, 1), order(2, 50), order(3, 3))
	resend := w.suggested(w.sh("twg skip --stream orders/0 --position 1 --yes p.hcl", 0)) + " --yes"
	w.sh(catchUp+" && cp twg-skipped/*.json saved", 0)
	w.sql("alter table orders add constraint picky check (amount < 99)")
	withAmount := func(amount string) string {
		return strings.Replace(`sed 's/amount\\":50/amount\\":N/' saved > $(ls twg-skipped/*.json) && `, "N", amount, 1) + resend
	}
	w.sh(withAmount("5o"), 1, `contract "orders" refuses it (decode)`, "nothing was sent")
	w.sh(withAmount("-1"), 1, `contract "orders" refuses it`, "nothing was sent")
	w.sh(withAmount("7"), 1, "filtered out")
	w.sh(withAmount("100"), 1, `"picky"; try again once`)
	w.sh(withAmount("2"), 0, "is durable")
	if got := w.ask("select sum(amount) || ' ' || (select count(*) from orders_refused) from orders"); got != "6 0" {
		t.Errorf("sum and refused records: %s", got)
	}
	w.sh("twg raw prune --below 1 p.hcl", 2, "is typed")
}
