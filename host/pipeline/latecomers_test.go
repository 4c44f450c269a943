package pipeline

import (
	"bytes"
	"context"
	"log/slog"
	"strings"
	"testing"

	"github.com/twg-io/twg/host/offsetstore"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

type unlistable struct {
	sdk.OffsetStore
	kind sdk.Kind
}

func (u unlistable) ListStreams(context.Context, sdk.StreamQuery) ([]sdk.Stream, bool, error) {
	return nil, false, sdk.Errorf(u.kind, "list streams", "no")
}

func TestAFailedListingIsNeverSilent(t *testing.T) {
	for kind, fails := range map[sdk.Kind]bool{sdk.KindRetryable: true, sdk.KindFatal: false} {
		var log bytes.Buffer
		s := &starter{env: &env{store: unlistable{kind: kind}, log: slog.New(slog.NewTextHandler(&log, nil))}}
		if _, err := s.storedIncarnations(t.Context()); (err != nil) != fails || (log.Len() == 0) != fails {
			t.Errorf("%v: error %v, log %q", kind, err, &log)
		}
	}
}

type listsOne struct {
	sdk.OffsetStore
	stream sdk.Stream
}

func (l listsOne) ListStreams(context.Context, sdk.StreamQuery) ([]sdk.Stream, bool, error) {
	return []sdk.Stream{l.stream}, false, nil
}

func TestLatestOnAnotherClusterAppliesWithAWarning(t *testing.T) {
	now := sdk.Stream{Cluster: "new", Topic: "t", Incarnation: "2"}
	for stored, warns := range map[sdk.Stream]bool{
		{Cluster: "old", Topic: "t", Incarnation: "1"}:               true,
		{Cluster: "old", Topic: "u", Incarnation: "1"}:               false,
		{Cluster: "new", Topic: "t", Incarnation: "2", Partition: 1}: false,
	} {
		var log bytes.Buffer
		s := &starter{env: &env{store: listsOne{stream: stored}, log: slog.New(slog.NewTextHandler(&log, nil))}, owner: &assignments{},
			assigned: []sdk.Assignment{{Stream: now, Cohort: "t", Initial: sdk.StartLatest, Committed: -1}},
			keys:     []sdk.Stream{now}, successors: []sdk.Stream{{}}, names: []offsetstore.Name{{Stream: now}}, covered: []*coverage.Set{{}}}
		err := s.findLatecomers(t.Context())
		if err != nil || s.assigned[0].Initial != sdk.StartLatest || strings.Contains(log.String(), "other_cluster=") != warns {
			t.Errorf("after %+v: starts at %v, error %v, log %q", stored, s.assigned[0].Initial, err, &log)
		}
	}
}
