package main

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"

	"github.com/twg-io/twg/host/contract/preview"
	"github.com/twg-io/twg/sdk"
)

type refusedExportCmd struct {
	refusedFlags
	refusedFilter
}

// Run hides no secrets in keys, values and headers: an export has their exact bytes.
func (c *refusedExportCmd) Run(ctx context.Context, a *app) error {
	a.offline = true
	out := bufio.NewWriter(a.stdout)
	_, err := c.eachSink(ctx, a, c.refusedFilter, func(k refusedStore, q sdk.RefusedQuery) error {
		return k.list(ctx, q, func(r *sdk.RefusedRecord) error {
			line, err := json.Marshal(k.record(r))
			if err == nil {
				_, err = out.WriteString(preview.PrintableJSON(string(line)) + "\n")
			}
			return err
		})
	})
	return cmp.Or(out.Flush(), err)
}
