package contract

import (
	"errors"
	"slices"

	"github.com/twg-io/twg/host/contract/spec"
	"github.com/twg-io/twg/host/contract/value"
)

func (v *verdict) wantsSchema() bool { return v != nil && errors.Is(v.err, value.ErrNoSchema) }

// mayBeElsewhere reports whether v misses a schema that the registry of another contract could have.
func (cv *Converter) mayBeElsewhere(v *verdict, b *builder, others []int) bool {
	return v.wantsSchema() && slices.ContainsFunc(others, func(i int) bool {
		other := cv.builders[i].spec.Schema.Registry
		return other != nil && other.Name != b.spec.Schema.Registry.Name
	})
}

// withoutKeySchema refuses a tombstone before any table has it, if one of them would miss it for want of its key's schema.
func (cv *Converter) withoutKeySchema(route []int) (int, *verdict) {
	for _, i := range route {
		b := cv.builders[i]
		if !b.upsert || len(route) == 1 {
			continue
		}
		if answer, v := b.tryKey(); v.wantsSchema() && !cv.mayBeElsewhere(v, b, route) {
			return i, v
		} else if answer == claims {
			break
		}
	}
	return 0, nil
}

// tryKey is claimTombstone that also decodes the key, if the delete will.
func (b *builder) tryKey() (claim, *verdict) {
	answer, v := b.claimTombstone()
	if v != nil || answer == declines || b.spec.Schema.Registry == nil || b.spec.Tombstones == spec.FilterTombstones {
		return answer, v
	}
	if slices.ContainsFunc(b.keySources(), func(c *cell) bool { return c.origin == fromValue || c.origin == fromKey && c.path != nil }) {
		_, _ = b.reader.key() // lacksSchema looks at its error
	}
	return answer, b.reader.lacksSchema()
}
