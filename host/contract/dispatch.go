package contract

import (
	"errors"
	"fmt"

	"github.com/twg-io/twg/host/contract/value"
	"github.com/twg-io/twg/sdk"
)

// claim is a contract's answer to whether a record is its own.
type claim uint8

const (
	declines claim = iota
	// cannotTell: the answer depends on a value that is absent or unreadable.
	cannotTell
	claims
)

var errUnclaimed = errors.New("no contract's when takes the record")

// dispatch gives the record to the first contract of a route that claims it.
func (cv *Converter) dispatch(route []int) (int, *verdict) {
	if len(route) == 0 {
		return 0, refuse(sdk.RefusedByContract, "when", fmt.Errorf("topic %q has no contract", cv.record.stream().Topic))
	}
	for n, i := range route {
		b := cv.builders[i]
		if b.reader.read(); b.reader.tombstone {
			return cv.dispatchTombstone(route)
		}
		if owner, v := cv.spare(route[:n], b); v != nil {
			return owner, v
		}
		answer, v := b.claim()
		if v = cv.unlessElsewhere(v, b, route[n+1:]); v != nil {
			return i, v
		} else if answer == claims {
			return i, b.take()
		}
	}
	return cv.unclaimed(route)
}

func (cv *Converter) unclaimed(route []int) (int, *verdict) {
	why := errUnclaimed
	for _, i := range route {
		if err := cv.builders[i].reader.err; errors.Is(err, value.ErrOtherKind) {
			why = err
		} else if err != nil {
			return i, undecoded(err)
		}
	}
	return route[0], refuse(sdk.RefusedByContract, "when", why)
}

func undecoded(err error) *verdict {
	if errors.Is(err, value.ErrBlank) {
		return filtered
	}
	return refuse(sdk.RefusedByDecoder, "", err)
}

func (b *builder) claim() (claim, *verdict) {
	if err := b.reader.err; err != nil && errors.Is(err, value.ErrOtherKind) {
		return declines, nil
	}
	if b.when == nil {
		return claims, nil
	}
	return b.testWhen()
}
