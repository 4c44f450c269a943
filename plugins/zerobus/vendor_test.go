//go:build services

package main

import (
	"context"
	"os/exec"
	"testing"

	"github.com/twg-io/twg/plugins/zerobus/zerobustest"
	"github.com/twg-io/twg/test/cache"
)

// The first connection loses a record and sends a close signal.
func TestTheVendorsSDKIsAcknowledgedByTheFake(t *testing.T) {
	t.Parallel()
	w := plainWorld(t)
	python, err := cache.Python("zerobus", "testdata/requirements.txt")
	w.check(err)
	w.Script(orders, accepted(zerobustest.Lose(1), zerobustest.Signal(0), zerobustest.StoreUntilHalfClose)...)
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	cmd := exec.CommandContext(ctx, python, "testdata/vendor.py", w.Endpoint, w.WorkspaceURL, zerobustest.ClientID, zerobustest.ClientSecret, orders)
	cmd.Env = []string{} // no proxy and no credentials of this machine
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	w.wantColumn(orders, "id", "0 1 2 3 4 5")
	w.wantColumn(orders, "name", "json json json proto proto proto")
}
