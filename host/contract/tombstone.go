package contract

import (
	"cmp"
	"errors"
	"slices"

	"github.com/twg-io/twg/host/contract/spec"
	"github.com/twg-io/twg/sdk"
)

var errTombstone = errors.New(`the record is a tombstone, and the contract has tombstones = "refuse": delete its rows yourself, or remove that setting and retry if the key is the primary key`)

// dispatchTombstone first asks the contracts that would refuse it or make it a row, since a refused record must change no table.
func (cv *Converter) dispatchTombstone(route []int) (int, *verdict) {
	if i, v := cv.withoutKeySchema(route); v != nil {
		return i, v
	}
	for n, i := range route {
		if !slices.ContainsFunc(route[n:], cv.interceptsTombstones) {
			break
		}
		b := cv.builders[i]
		answer, v := b.claimTombstone()
		switch v = cv.unlessElsewhere(v, b, route); {
		case v != nil:
			return i, v
		case answer != declines && b.spec.Tombstones == spec.RowTombstones:
			return i, cv.writeTombstone(b, answer, route[:n])
		case answer != declines && cv.interceptsTombstones(i):
			return i, refuse(sdk.RefusedByContract, "tombstones", errTombstone)
		case answer == claims:
			return cv.deleteEverywhere(route[:n+1])
		}
	}
	return cv.deleteEverywhere(route)
}

func (cv *Converter) interceptsTombstones(i int) bool {
	b := cv.builders[i]
	return b.spec.Tombstones == spec.RowTombstones || b.spec.Tombstones == spec.RefuseTombstones && b.upsert
}

// writeTombstone makes it a row of b. It stays a delete for the earlier contracts that could have matched.
func (cv *Converter) writeTombstone(b *builder, answer claim, earlier []int) *verdict {
	if answer == cannotTell {
		_, err := b.reader.key() // nothing else that its when may read can be unknown
		return undecoded(cmp.Or(err, errUnclaimed))
	}
	v := b.settle(b.judgeFitting(nil))
	if len(earlier) > 0 && (v == nil || v == filtered) {
		if _, deleted := cv.deleteEverywhere(earlier); deleted.pending() {
			return deleted
		}
	}
	return v
}

// deleteEverywhere deletes a key from every table that may hold it, as compaction
// removes the key's records of every kind. It is clean if any table can have the key.
func (cv *Converter) deleteEverywhere(route []int) (int, *verdict) {
	owner, result := route[0], filtered
	for _, i := range route {
		if result != nil && isUnreadableKey(result.err) && cv.builders[i].dropsTheRest() {
			return owner, spared(result.err)
		}
		answer, v := cv.builders[i].offerTombstone()
		if v.pending() {
			return i, v
		}
		if answer != declines && (result == filtered && v != filtered || result != nil && v == nil) {
			owner, result = i, v
		}
		if answer == claims {
			break
		}
	}
	return owner, result
}

func (b *builder) offerTombstone() (claim, *verdict) {
	if !b.upsert {
		return declines, nil
	}
	answer, v := b.claimTombstone()
	if v == nil && answer != declines {
		v = b.takeTombstone()
	}
	return answer, v
}

func (b *builder) claimTombstone() (claim, *verdict) {
	if b.reader.read(); !b.reader.tombstone {
		return declines, nil
	}
	answer, v := b.claim()
	if answer == claims && b.spec.Schema.Message != "" {
		answer = cannotTell
	}
	return answer, v
}

func (b *builder) takeTombstone() *verdict {
	if b.spec.Tombstones == spec.FilterTombstones {
		return filtered
	}
	v := b.deleteByRecordKey()
	if v != nil && b.debezium() && b.reader.lacksSchema() == nil {
		return filtered // the delete event before it did the work, or was refused
	}
	return v
}
