package wire

import (
	"math"
	"time"

	"github.com/twg-io/twg/internal/twgpb"
	"github.com/twg-io/twg/sdk"
)

var (
	regimes = map[sdk.PositionRegime]twgpb.PositionRegime{
		"":                 twgpb.PositionRegime_POSITION_REGIME_UNSPECIFIED,
		sdk.PositionBroker: twgpb.PositionRegime_POSITION_REGIME_BROKER,
		sdk.PositionStore:  twgpb.PositionRegime_POSITION_REGIME_STORE,
	}
	origins = map[sdk.Origin]twgpb.Origin{
		"":                      twgpb.Origin_ORIGIN_UNSPECIFIED,
		sdk.OriginReplayable:    twgpb.Origin_ORIGIN_REPLAYABLE,
		sdk.OriginResumable:     twgpb.Origin_ORIGIN_RESUMABLE,
		sdk.OriginNonReplayable: twgpb.Origin_ORIGIN_NON_REPLAYABLE,
	}
)

func toCapabilities(c sdk.Capabilities) *twgpb.Capabilities {
	return &twgpb.Capabilities{
		Position: regimes[c.Position], Origin: origins[c.Origin],
		Durable: c.Durable, DurableFlush: c.DurableFlush, Replayable: c.Replayable, OffsetStore: c.OffsetStore, OwnCoverage: c.OwnCoverage, Fencing: c.Fencing,
		Idempotent: c.Idempotent, AppendOnly: c.AppendOnly, Upserts: c.Upserts, KeepsRefused: c.KeepsRefused,
		Shapes:        each(c.Shapes, func(s sdk.Shape) string { return string(s) }),
		MaxBatchBytes: c.MaxBatchBytes, HoldsUntilClose: c.HoldsUntilClose, Targets: c.Targets, CanonicalTargets: c.CanonicalTargets,
		GivesUp: c.GivesUp, Notes: c.Notes, RefusedIn: c.RefusedIn, WholeFrames: c.WholeFrames, ReadsTables: c.ReadsTables, FixedTables: c.FixedTables,
		Topics: each(c.Topics, func(s string) []byte { return []byte(s) }), Shares: c.Shares, Renames: c.Renames, KeepsStart: c.KeepsStart, Bulk: c.Bulk, FindsRows: c.FindsRows,
		Memory: toMemory(c.Memory), MaxFileAgeMs: c.MaxFileAge.Milliseconds(), CostlyCommits: c.CostlyCommits, Drains: c.Drains,
		SecondaryMemory: toMemory(c.SecondaryMemory), RebuildStreams: int32(min(c.RebuildStreams, math.MaxInt32)),
	}
}

// fromCapabilities refuses a regime or an origin that it does not know: what
// a crash costs depends on them.
func fromCapabilities(c *twgpb.Capabilities) (sdk.Capabilities, error) {
	out := sdk.Capabilities{
		Durable: c.GetDurable(), DurableFlush: c.GetDurableFlush(), Replayable: c.GetReplayable(), OffsetStore: c.GetOffsetStore(), OwnCoverage: c.GetOwnCoverage(), Fencing: c.GetFencing(),
		Idempotent: c.GetIdempotent(), AppendOnly: c.GetAppendOnly(), Upserts: c.GetUpserts(), KeepsRefused: c.GetKeepsRefused(),
		Shapes:        each(c.GetShapes(), func(s string) sdk.Shape { return sdk.Shape(s) }),
		MaxBatchBytes: c.GetMaxBatchBytes(), HoldsUntilClose: c.GetHoldsUntilClose(), Targets: c.GetTargets(), CanonicalTargets: c.GetCanonicalTargets(),
		GivesUp: c.GetGivesUp(), Notes: c.GetNotes(), RefusedIn: c.GetRefusedIn(), WholeFrames: c.GetWholeFrames(), ReadsTables: c.GetReadsTables(), FixedTables: c.GetFixedTables(),
		Topics: each(c.GetTopics(), func(b []byte) string { return string(b) }), Shares: c.GetShares(), Renames: c.GetRenames(), KeepsStart: c.GetKeepsStart(), Bulk: c.GetBulk(), FindsRows: c.GetFindsRows(),
		Memory: fromMemory(c.GetMemory()), MaxFileAge: fromFileAge(c.GetMaxFileAgeMs()), CostlyCommits: c.GetCostlyCommits(), Drains: c.GetDrains(),
		SecondaryMemory: fromMemory(c.GetSecondaryMemory()), RebuildStreams: int(c.GetRebuildStreams()),
	}
	var ok bool
	if out.Position, ok = keyOf(regimes, c.GetPosition()); !ok {
		return out, violation("position regime %d is not known", c.GetPosition())
	}
	if out.Origin, ok = keyOf(origins, c.GetOrigin()); !ok {
		return out, violation("origin %d is not known", c.GetOrigin())
	}
	return out, nil
}

// fromFileAge bounds an age at a year, so that sums with it cannot overflow.
func fromFileAge(ms int64) time.Duration {
	const year = 365 * 24 * time.Hour
	return time.Duration(min(max(ms, 0), year.Milliseconds())) * time.Millisecond
}

func keyOf[K, V comparable](m map[K]V, v V) (K, bool) {
	for k, x := range m {
		if x == v {
			return k, true
		}
	}
	var none K
	return none, false
}
