package main

import (
	"errors"

	"github.com/twg-io/twg/host/contract"
	"github.com/twg-io/twg/host/contract/schemas"
	"github.com/twg-io/twg/host/typed"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/frame"
)

// loadedContracts are a pipeline's contracts as host/typed sees them.
type loadedContracts struct{ *schemas.Loaded }

func (c loadedContracts) Recycle(t *sdk.Typed) { c.Set.Recycle(t) }

func (c loadedContracts) NewConverter(upsert bool) typed.Converter {
	mode := contract.Append
	if upsert {
		mode = contract.Upsert
	}
	return &converter{c.Set.NewConverter(mode), c.Set.Tables()}
}

// judgingContracts make no rows, and judge as the pipeline's tables do.
type judgingContracts struct {
	loadedContracts
	upsert bool
}

func (c judgingContracts) NewConverter(bool) typed.Converter {
	out := c.loadedContracts.NewConverter(c.upsert).(*converter)
	out.cv.OnlyJudge = true
	return out
}

type converter struct {
	cv     *contract.Converter
	tables []sdk.Contract
}

func (c *converter) Convert(v frame.View, rows []sdk.RowRange, maxBytes int) (*sdk.Typed, error) {
	c.cv.MaxBytes = maxBytes
	out, _, err := c.cv.Convert(v, rows)
	if e, ok := errors.AsType[*contract.PendingError](err); ok {
		return nil, (*typed.PendingError)(e)
	}
	if e, ok := errors.AsType[*contract.TooLargeError](err); ok {
		return nil, (*typed.TooLargeError)(e)
	}
	return out, err
}

func (c *converter) Fate(n int) (string, typed.Outcome) {
	f := c.cv.Fates()[n]
	return c.tables[f.Contract].Name, typed.Outcome(f.Outcome)
}
