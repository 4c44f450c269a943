package wire

import (
	"context"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/twg-io/twg/internal/twgpb"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// withoutRoles makes each side look to the other like a program from before the
// feature: it is not named, and its call does not exist.
type withoutRoles struct{ grpc.ClientConnInterface }

func (c withoutRoles) Invoke(ctx context.Context, method string, in, out any, opts ...grpc.CallOption) error {
	switch r := in.(type) {
	case *twgpb.ConfigureRequest:
		r.Features = []string{featureWritten}
	case *twgpb.HeldRequest:
		return status.Error(codes.Unimplemented, method)
	}
	return c.ClientConnInterface.Invoke(ctx, method, in, out, opts...)
}

func negotiated(t *testing.T, p sdk.Sink, old bool) (sdk.Sink, sdk.Capabilities) {
	t.Helper()
	c := clientOf(t, p)
	if old {
		c.conn = withoutRoles{c.conn}
	}
	caps, _, err := c.Configure(t.Context(), sdk.Settings{})
	if err != nil {
		t.Fatal(err)
	}
	return c.Sink(caps), caps
}

func claiming(caps sdk.Capabilities) sdk.Sink {
	return sdk.Sync(describedPlugin{sdk.KindSink, caps}, nil)
}

type holdsThree struct{}

func (holdsThree) Held(_ context.Context, streams []sdk.Stream) ([]sdk.StreamCoverage, error) {
	var set coverage.Set
	set.AddHeld(coverage.Interval{Next: 3})
	return []sdk.StreamCoverage{{Stream: streams[0], Set: &set}}, nil
}

func TestRolesInventory(t *testing.T) {
	store := &memoryStore{Sink: claiming(sdk.Capabilities{OffsetStore: true, OwnCoverage: true})}
	both := struct {
		*memoryStore
		holdsThree
	}{memoryStore: store}
	alone := struct {
		sdk.Sink
		holdsThree
	}{Sink: claiming(sdk.Capabilities{OwnCoverage: true})}
	for name, c := range map[string]struct {
		sink sdk.Sink
		old  bool
		end  int64
	}{
		"store only":               {store, false, 9},
		"store only, old":          {store, true, 9},
		"store and inventory":      {both, false, 3},
		"store and inventory, old": {both, true, 3},
		"inventory only":           {alone, false, 3},
	} {
		sink, caps := negotiated(t, c.sink, c.old)
		got, err := sink.(sdk.Inventory).Held(t.Context(), []sdk.Stream{people})
		if err != nil || !caps.OwnCoverage || got[0].Stream != people || got[0].Set.End() != c.end || store.lane != sdk.LaneOwn {
			t.Errorf("%s: %v, %v; want positions up to %d", name, got, err, c.end)
		}
	}
}

func TestRolesWindows(t *testing.T) {
	type recovering struct {
		sdk.Sink
		sdk.RecoveryStore
	}
	both := claiming(sdk.Capabilities{OffsetStore: true, Replayable: true})
	for name, c := range map[string]struct {
		sink      sdk.Sink
		old, want bool
	}{
		"has the methods": {recovering{Sink: both}, false, true},
		"lacks them":      {&memoryStore{Sink: both}, false, false},
		"turns them off":  {recovering{Sink: claiming(sdk.Capabilities{OffsetStore: true, Replayable: true, NoWindows: true})}, false, false},
		"inferred if old": {&memoryStore{Sink: both}, true, true},
	} {
		sink, caps := negotiated(t, c.sink, c.old)
		_, windows := sink.(sdk.WindowStore)
		_, store := sink.(sdk.OffsetStore)
		_, replays := sink.(sdk.Replayer)
		if windows != c.want || caps.KeepsWindows() != c.want || !store || !replays {
			t.Errorf("%s: windows %t, store %t, replays %t, with %+v", name, windows, store, replays, caps)
		}
	}
}

type roleSpy struct {
	sdk.Sink
	told chan sdk.Role
}

func (s roleSpy) Open(ctx context.Context, ses sdk.Session) (sdk.Writer, error) {
	s.told <- ses.Role
	return s.Sink.Open(ctx, ses)
}

func TestRolesOfSessions(t *testing.T) {
	for _, role := range []sdk.Role{sdk.RoleGating, sdk.RoleSecondary} {
		for old, want := range map[bool]sdk.Role{false: role, true: sdk.RoleUnstated} {
			spy := roleSpy{sinkThat(nil), make(chan sdk.Role, 1)}
			sink, _ := negotiated(t, spy, old)
			ses, _, _ := sessionFor(1)
			ses.Role = role
			w, err := sink.Open(t.Context(), ses)
			if err != nil {
				t.Fatal(err)
			}
			w.Close(t.Context())
			if got := <-spy.told; got != want {
				t.Errorf("role %d, old %t: the sink was told %d", role, old, got)
			}
		}
	}
}

func TestRolesAnswerTime(t *testing.T) {
	for _, want := range []sdk.AnswerTime{{}, {Max: time.Hour}, {Max: sdk.Unbounded, Setting: "patience"}} {
		if _, caps := negotiated(t, claiming(sdk.Capabilities{AnswerTime: want}), false); caps.AnswerTime != want {
			t.Errorf("%+v arrived as %+v", want, caps.AnswerTime)
		}
	}
}

func TestRolesAreNotOfferedToAnOldHost(t *testing.T) {
	c := clientOf(t, claiming(sdk.Capabilities{OwnCoverage: true, AnswerTime: sdk.AnswerTime{Max: time.Hour}}))
	r, err := twgpb.NewPluginClient(c.conn).Configure(t.Context(), &twgpb.ConfigureRequest{Features: []string{featureWritten}})
	if err != nil || r.Capabilities.AnswerTime != nil || r.Capabilities.OwnCoverage {
		t.Errorf("%v, %v", r, err)
	}
}
