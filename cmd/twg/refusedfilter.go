package main

import (
	"encoding/hex"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/twg-io/twg/sdk"
)

// refusedFilter chooses the records of a twg refused command.
type refusedFilter struct {
	ID       string `help:"Only the record with this id." placeholder:"ID"`
	Contract string `help:"Only records of this contract." placeholder:"NAME"`
	Topic    string `help:"Only records of this topic." placeholder:"NAME"`
	Reason   string `help:"Only this reason: decode, contract, dq, sink, oversize." placeholder:"REASON"`
	Rule     string `help:"Only records refused for this column or rule." placeholder:"NAME"`
	Since    string `help:"Only records refused within this time (2h, 7d) or since then (monday, yesterday, 2026-01-31, RFC 3339); days are in UTC." placeholder:"WHEN"`
}

var refusalReasons = []sdk.RefusalReason{sdk.RefusedByDecoder, sdk.RefusedByContract, sdk.RefusedByCheck, sdk.RefusedBySink, sdk.RefusedAsOversize, sdk.RefusedAfterRetries}

func (f refusedFilter) query(now time.Time) (q sdk.RefusedQuery, err error) {
	q = sdk.RefusedQuery{Contract: f.Contract, Topic: f.Topic, Reason: sdk.RefusalReason(f.Reason), Rule: f.Rule}
	if f.Reason != "" && !slices.Contains(refusalReasons, q.Reason) {
		return q, usageError("--reason %s: write one of %v", f.Reason, refusalReasons)
	}
	if f.ID != "" {
		q.ID, err = parseRecordID(f.ID)
	}
	if f.Since != "" && err == nil {
		q.Since, err = parseSince(f.Since, now)
	}
	return q, err
}

// parseRecordID refuses all zeros, which would match every record.
func parseRecordID(text string) (none [16]byte, _ error) {
	id, err := hex.DecodeString(strings.ReplaceAll(text, "-", ""))
	if err != nil || len(id) != len(none) || [16]byte(id) == none {
		return none, usageError("%q is not a record id; twg refused list --json has them", text)
	}
	return [16]byte(id), nil
}

// recordIDText spells an id as a uuid column does.
func recordIDText(id [16]byte) string {
	return fmt.Sprintf("%x-%x-%x-%x-%x", id[:4], id[4:6], id[6:8], id[8:10], id[10:])
}

func parseSince(text string, now time.Time) (time.Time, error) {
	if t, ok := parseWhen(text, now); ok {
		return t, nil
	}
	return time.Time{}, usageError("--since %s: write %s", text, whenForms)
}
