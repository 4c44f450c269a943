package contract

import "github.com/twg-io/twg/host/contract/value"

type csvDecoder struct {
	value.JSONDecoder
	record *record
	csv    value.CSV
}

func newCSVDecoder(c *Contract, rec *record) *csvDecoder {
	d := &csvDecoder{record: rec}
	if c.spec.Delimiter != "" {
		d.csv.Delimiter = c.spec.Delimiter[0]
	}
	for _, f := range c.fields {
		if f.origin == fromValue && f.path != nil {
			d.csv.Expected = append(d.csv.Expected, f.path[0])
		}
	}
	return d
}

func (d *csvDecoder) Value(t *value.Tree, b []byte) error {
	return d.csv.Decode(t, d.record.header(value.CSVHeader), b)
}
