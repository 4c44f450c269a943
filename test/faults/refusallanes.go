package main

import (
	"cmp"
	"context"
	"fmt"
	"maps"

	"github.com/twg-io/twg/test/faults/orders"
	"github.com/twg-io/twg/test/faults/table"
	"github.com/twg-io/twg/test/faults/verify"
)

// refusalLanes are the run's lanes for refused records. Role, sink and table have one name.
func (o options) refusalLanes() []string {
	if o.topology != "lanes" {
		return nil
	}
	return []string{"quarantine", "audit"}
}

// refusalBlocks use the copy's plugin, so the kills of a secondary hit them too.
func (o options) refusalBlocks() (blocks string) {
	for _, name := range o.refusalLanes() {
		blocks += fmt.Sprintf(`
  sink "pgcopy" %[1]q {
    role   = %[1]q
    buffer = "64KiB"
    config {
      dsn              = env(%[2]q)
      table            = %[1]q
      mode             = "append"
      connect_patience = "3s"
      max_backoff      = "500ms"
    }
  }
`, name, dsnEnv)
	}
	return blocks
}

// compareRefusals wants each record that the contract refuses once in each lane.
func compareRefusals(ctx context.Context, t *table.Reader, lanes []namedRows, records []verify.Record, whole bool) error {
	want := orders.Table{}.Replay(records)
	maps.DeleteFunc(want, func(_ verify.Place, row orders.Row) bool { return row.Reason == "" })
	for _, l := range lanes {
		got, err := t.Refusals(ctx, l.name)
		if err != nil {
			return err
		}
		orders.Compare(l.rows, got, want, whole)
	}
	return nil
}

// compareOutcomes wants the audit trail's counts to be those of a replay of the topic.
func (r *run) compareOutcomes(ctx context.Context, t *table.Reader, records []verify.Record, whole bool) error {
	if !whole || r.opt.refusalLanes() == nil {
		return nil
	}
	rows := orders.Table{}.Replay(records)
	want := map[string]int{"filtered": len(records) - len(rows)}
	for _, row := range rows {
		want[cmp.Or(row.Reason, "clean")]++
	}
	got, err := t.Outcomes(ctx)
	if r.hosts.note("the audit trail counts %v of %d records", got, len(records)); !maps.Equal(got, want) {
		spans, why := t.Miscounted(ctx)
		r.problem("audit", "it counts %v, and the topic has %v; spans at fault: %s", got, want, spans)
		err = cmp.Or(err, why)
	}
	return err
}
