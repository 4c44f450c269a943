package config

import (
	"testing"

	"github.com/twg-io/twg/sdk"
)

func TestIgnoringSeeksNeedsAnOffsetStore(t *testing.T) {
	p := mustLoad(t, "pipeline \"orders\" {\n  on_seek = \"ignore\"\n"+parts).Pipelines[0]
	for _, has := range []bool{true, false} {
		got := CheckRoles(p, nil, []*sdk.Capabilities{{Durable: true, OffsetStore: has, Shapes: []sdk.Shape{sdk.ShapeRaw}}})
		if got.HasErrors() == has {
			t.Errorf("offset store %t: %v", has, got)
		}
	}
}
