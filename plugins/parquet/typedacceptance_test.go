package main

import (
	"fmt"
	"path/filepath"
	"testing"

	"github.com/parquet-go/parquet-go"

	"github.com/twg-io/twg/sdk/plugintest"
	"github.com/twg-io/twg/sdk/table/tabletest"
	"github.com/twg-io/twg/test/rig"
)

func TestTypedAcceptance(t *testing.T) {
	plugintest.TypedSink(t, plugintest.TypedSinkConfig{Binary: rig.Plugin(t, "plugins/parquet"), Target: typedTarget}, tabletest.Rows)
}

func typedTarget(t testing.TB) plugintest.TypedTarget {
	dir := t.TempDir()
	return plugintest.TypedTarget{Settings: fmt.Sprintf(`{"dir":%q,"mode":"append"}`, dir), ReadBack: func() ([]string, error) { return readOrders(dir) }}
}

type order struct {
	ID   int64  `parquet:"id,optional"`
	Name string `parquet:"name,optional"`
}

func readOrders(dir string) (out []string, _ error) {
	paths, err := filepath.Glob(filepath.Join(dir, "*.parquet"))
	for _, path := range paths {
		rows, err := parquet.ReadFile[order](path)
		if err != nil {
			return nil, err
		}
		for _, r := range rows {
			out = append(out, fmt.Sprintf("%d=%s", r.ID, r.Name))
		}
	}
	return out, err
}
