//go:build faults

package plugins

// The fault harness tells plugins through the host where to stop.
func init() { sharedEnv = append(sharedEnv, "TWG_FAULT_*") }
