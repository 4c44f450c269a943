package main

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/twg-io/twg/test/faults/orders"
	"github.com/twg-io/twg/test/faults/readback"
	"github.com/twg-io/twg/test/faults/table"
	"github.com/twg-io/twg/test/faults/verify"
)

// typed: the run has a contract, for the gating table or for both secondaries.
func (o options) typed() bool { return o.mode != "" }

func (o options) typedGates() bool { return o.topology == "typed" }

// withModes makes the sinks typed that the run wants so.
func (o options) withModes(sinks string) string {
	name := table.Copy
	if o.typedGates() {
		name = table.Raw
	}
	quoted := fmt.Sprintf("%q\n", name)
	sinks = strings.Replace(sinks, quoted, fmt.Sprintf("%s      mode = %q\n", quoted, o.mode), 1)
	return strings.Replace(sinks, "      max_file_bytes", "      mode = \"append\"\n      max_file_bytes", 1)
}

// widenContract adds a column, which each host learns of when it starts next: for a
// while hosts with both contracts write to one table.
func (r *run) widenContract(ctx context.Context, k *killer) error {
	r.hosts.note("the contract gains a column")
	if _, err := writePipeline(r.dir, r.broker.addr(), r.files, r.opt, true); err != nil {
		return err
	}
	k.killHost(r.hosts.now())
	if r.opt.rawFirst() {
		k.killHost(r.hosts.at(k.recovery))
	}
	if err := k.revive(); err != nil {
		return err
	}
	return k.progress(ctx, r.watch.frontier(), "the change of the contract")
}

// compareOrders holds a typed table against a replay of the topic.
func (r *run) compareOrders(ctx context.Context, t *table.Reader, name string, found *verify.Rows, records []verify.Record, whole bool) error {
	got, err := t.Orders(ctx, name)
	if err != nil {
		return err
	}
	orders.Compare(found, got, orders.Table{Upserts: r.opt.mode == "upsert", RefusesNUL: true}.Replay(records), whole)
	wider, err := t.HasColumn(ctx, name, "note")
	if whole && !wider {
		r.problem("contract", "%s has not gained its column", name)
	}
	return err
}

// compareOrderFiles does the same for the typed directory.
func (r *run) compareOrderFiles(ctx context.Context, found *verify.Rows, records []verify.Record, whole bool) error {
	got, err := readback.Orders(r.files)
	if err != nil {
		return err
	}
	refused, err := r.refusedByLake(ctx)
	orders.Compare(found, append(got, refused...), orders.Table{}.Replay(records), whole)
	return err
}

// witnesses are the records that the gating sink must show when they are relied on.
func (o options) witnesses(records []verify.Record) []verify.Place {
	return places(slices.DeleteFunc(slices.Clone(records), func(r verify.Record) bool {
		return o.typedGates() && !orders.IsWitness(r.Key)
	}))
}
