package contract

import (
	"errors"
	"slices"

	"github.com/twg-io/twg/host/contract/spec"
	"github.com/twg-io/twg/host/contract/value"
)

func (v *verdict) wantsSchema() bool { return v != nil && errors.Is(v.err, value.ErrNoSchema) }

// unlessElsewhere is nil if v misses a schema that the registry of another contract has, and waits while that is not known.
func (cv *Converter) unlessElsewhere(v *verdict, b *builder, others []int) *verdict {
	if !v.wantsSchema() {
		return v
	}
	for _, i := range others {
		other := cv.builders[i]
		if r := other.spec.Schema.Registry; r == nil || r.Name == b.spec.Schema.Registry.Name {
			continue
		}
		if err := other.reader.readInsteadOf(b.reader); errors.Is(err, value.ErrPending) {
			return undecoded(err)
		} else if err == nil || errors.Is(err, value.ErrOtherKind) {
			return nil
		}
	}
	return v
}

// readInsteadOf decodes the value or the key, whichever other has no schema for.
func (r *reader) readInsteadOf(other *reader) error {
	if r.read(); errors.Is(other.err, value.ErrNoSchema) {
		return r.err
	}
	_, err := r.key()
	return err
}

// withoutKeySchema refuses a tombstone before any table has it, if one of them would miss it for want of its key's schema.
func (cv *Converter) withoutKeySchema(route []int) (int, *verdict) {
	for _, i := range route {
		b := cv.builders[i]
		if !b.upsert || len(route) == 1 {
			continue
		}
		answer, v := b.tryKey()
		if v = cv.unlessElsewhere(v, b, route); v.wantsSchema() || v.pending() {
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
