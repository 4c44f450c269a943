package contract

import (
	"errors"
	"slices"

	"github.com/twg-io/twg/host/contract/spec"
	"github.com/twg-io/twg/sdk"
)

// dispatchTombstone makes a row of it if it is certainly of a contract that wants that.
func (cv *Converter) dispatchTombstone(route []int) (int, *verdict) {
	if cv.record.payload != nil || !slices.ContainsFunc(route, cv.wantsTombstoneRows) {
		return cv.deleteEverywhere(route)
	}
	for n, i := range route {
		b := cv.builders[i]
		b.reader.read()
		switch answer, v := b.claim(); {
		case v != nil:
			return i, v
		case answer == claims && cv.wantsTombstoneRows(i):
			return i, b.settle(b.judgeFitting(nil))
		case answer == claims && b.spec.Schema.Message == "":
			return cv.deleteEverywhere(route[:n+1])
		}
	}
	return cv.deleteEverywhere(route)
}

func (cv *Converter) wantsTombstoneRows(i int) bool {
	return cv.builders[i].spec.Tombstones == spec.RowTombstones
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
	if b.reader.read(); !b.upsert && b.spec.Tombstones != spec.RowTombstones || !b.reader.tombstone {
		return declines, nil
	}
	answer, v := b.claim()
	if v == nil && answer != declines {
		v = b.takeTombstone()
	}
	if answer == claims && b.spec.Schema.Message != "" {
		answer = cannotTell
	}
	return answer, v
}

var errTombstone = errors.New(`the record is a tombstone, and the contract has tombstones = "refuse": delete the rows that it means yourself`)

var errUndecided = errors.New(`tombstones = "row" needs a when that can be decided without the value, and a readable key if it uses that`)

func (b *builder) takeTombstone() *verdict {
	switch b.spec.Tombstones {
	case spec.FilterTombstones:
		return filtered
	case spec.RefuseTombstones:
		return refuse(sdk.RefusedByContract, "tombstones", errTombstone)
	case spec.RowTombstones:
		return refuse(sdk.RefusedByContract, "when", errUndecided)
	}
	v := b.deleteByRecordKey()
	if v != nil && !v.pending() && b.debezium() {
		return filtered // the delete event before it did the work, or was refused
	}
	return v
}
