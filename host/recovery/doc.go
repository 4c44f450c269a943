// Package recovery rebuilds from raw whatever a secondary sink is missing.
//
// Holes below the live floor become windows in the offset store (planner.go). A
// worker leases a window (lease.go), copies its holes from raw to the secondary
// (delivery.go), records the receipts (record.go) and completes it (window.go). If
// the sink dies on the way, the searcher narrows down the records that kill it
// (searcher.go). Windows of different streams go through these steps together
// (group.go).
//
// docs/internals/design.md#recovery gives the rules and the loss that each prevents.
package recovery
