//go:build faults

package plugins

// The fault harness tells plugins through the host where to stop.
func init() { forAll = append(forAll, "TWG_FAULT_*") }
