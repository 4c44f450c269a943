package contract

import (
	"strings"

	"github.com/twg-io/twg/host/contract/spec"
	"github.com/twg-io/twg/host/contract/value"
)

// oldKeyHeader is on the row that Debezium creates when a key has changed.
const oldKeyHeader = "__debezium.oldkey"

// takeFlat gives a row of Kafka Connect its outcome. It may be a change event that was flattened.
func (b *builder) takeFlat(row value.Value) *verdict {
	b.setDialect(&b.reader.decoded)
	switch deleted := row.Field(spec.DeletedField); {
	case deleted.Text() == "true", deleted.Kind() == value.Bool && deleted.Bool():
		return b.remove(row)
	case b.reader.header(oldKeyHeader) != nil, row.Field(spec.OpField).Text() == "c":
		if v, decided := b.takeDelete(); decided {
			return v
		}
		return b.settle(b.asNewKey(b.judge(row)))
	}
	return b.write(row)
}

// addedByFlattening reports that a path leads to one of Debezium's own fields, and not to the table's.
func (c *Contract) addedByFlattening(path ...string) bool {
	return c.spec.Envelope == spec.Connect && len(path) == 1 && strings.HasPrefix(path[0], "__")
}
