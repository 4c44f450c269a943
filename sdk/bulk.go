package sdk

import (
	"context"
	"fmt"
	"time"
)

// BulkStore is a RecoveryStore and Replayer that serves many windows in one call. It
// is optional, and declared by Capabilities.Bulk. Without it, a secondary that lacks
// a little of thousands of streams is rebuilt one stream at a time.
type BulkStore interface {
	// ClaimWindows is ClaimWindow for each claim, and returns the windows that were
	// free, in that order. Every claim has an ID.
	ClaimWindows(ctx context.Context, claims []WindowClaim) ([]RecoveryWindow, error)
	// RenewWindows is RenewWindow for each lease. If one is fenced, that is the error.
	RenewWindows(ctx context.Context, leases []WindowLease, ttl time.Duration) error
	// CompleteWindows is CompleteWindow for each completion, but passes over those
	// that are fenced. After an error, any of them may have taken effect.
	CompleteWindows(ctx context.Context, completions []WindowCompletion) error
	// ReplayWindows is Replay for windows that do not overlap. The batches of each
	// ascend, and may alternate with those of the others.
	ReplayWindows(ctx context.Context, windows []Window, f func(*Batch) error) ([]Span, error)
}

// WindowLease names one claim of a window.
type WindowLease struct{ ID, Fence uint64 }

// BulkOf returns the BulkStore of a sink that declares one, or nil.
func BulkOf(store RecoveryStore, caps Capabilities) BulkStore {
	if bulk, ok := store.(BulkStore); ok && caps.Bulk {
		return bulk
	}
	return nil
}

// DescribeWindows names windows in a message: the first, and how many follow.
func DescribeWindows(ws []Window) string {
	if len(ws) == 0 {
		return "no window"
	}
	first := fmt.Sprintf("[%d,%d) of %s", ws[0].From, ws[0].Next, ws[0].Stream)
	if len(ws) == 1 {
		return first
	}
	return fmt.Sprintf("%s and %d more", first, len(ws)-1)
}
