package metrics

import "github.com/twg-io/twg/host/admin/view"

var (
	typedRecords   = newMetric("twg_typed_records_total", counter, "Records that are durable in a typed sink, by outcome: clean, refused or filtered.", "pipeline", "sink", "contract", "outcome")
	refusedRecords = newMetric("twg_refused_records_total", counter, "Refused records kept by a typed sink, by reason and by the column or rule at fault.", "pipeline", "sink", "contract", "reason", "rule")
)

var contractRows = labelled([]string{"pipeline", "contract"}, []of[*view.Contract]{
	row("twg_contract_new_fields", gauge, "Fields seen in records that have no column.", func(c *view.Contract) float64 { return float64(len(c.NewFields)) }),
	row("twg_contract_always_null_columns", gauge, "Columns that no row has filled.", func(c *view.Contract) float64 { return float64(len(c.AlwaysNull)) }),
	row("twg_contract_newer_schema", gauge, "1 if the registry has a newer schema than the pinned one.", func(c *view.Contract) float64 { return bit(c.NewerSchema > 0) }),
})

func (o out) typed(p *view.Pipeline) {
	for _, t := range p.Tables {
		o.put(typedRecords, float64(t.Clean), p.Name, t.Sink, t.Contract, "clean")
		o.put(typedRecords, float64(t.Refused), p.Name, t.Sink, t.Contract, "refused")
		o.put(typedRecords, float64(t.Filtered), p.Name, t.Sink, t.Contract, "filtered")
		for _, r := range t.Refusals {
			o.put(refusedRecords, float64(r.Records), p.Name, t.Sink, t.Contract, r.Reason, r.Rule)
		}
	}
	for i := range p.Contracts {
		each(o, contractRows, &p.Contracts[i], p.Name, p.Contracts[i].Name)
	}
}
