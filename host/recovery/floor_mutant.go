//go:build mutant_no_live_floor

package recovery

import "github.com/twg-io/twg/sdk"

// planBelow is a deliberate bug for the simulation to catch: it also plans positions
// that are in flight.
func planBelow(sdk.Floors) int64 { return sdk.MaxPosition }
