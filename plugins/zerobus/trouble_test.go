package main

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc/codes"

	fake "github.com/twg-io/twg/plugins/zerobus/zerobustest"
	"github.com/twg-io/twg/sdk"
)

// trouble meets three messages, with the ids 0, 1 and 2.
type trouble struct {
	scripts []fake.Script
	set     settings
	want    string // the table's ids, or a part of the error
	kind    sdk.Kind
}

func accepted(steps ...fake.Step) []fake.Script {
	return []fake.Script{append(fake.Script{fake.Accept}, steps...)}
}

// reopening meets the second connection.
func reopening(steps ...fake.Step) []fake.Script { return append(accepted(fake.Lose(3)), steps) }

var noRetry = settings{"retries": 0}

var passing = map[string]trouble{
	"slow create":            {scripts: []fake.Script{{fake.Pause(time.Second), fake.Accept, fake.Serve}}, set: noRetry},
	"create refused":         {scripts: reopening(fake.Fail(codes.ResourceExhausted))},
	"create without id":      {scripts: reopening(fake.AcceptWithoutID, fake.Store(3))},
	"create ends":            {scripts: reopening()},
	"denied once":            {scripts: []fake.Script{{fake.Fail(codes.PermissionDenied)}}},
	"repeated ack":           {scripts: accepted(fake.Store(1), fake.Ack(0), fake.Ack(0), fake.Serve), set: noRetry},
	"falling ack":            {scripts: accepted(fake.Store(2), fake.Lose(1), fake.Ack(1), fake.Ack(0), fake.Ack(2), fake.Hang)},
	"negative ack":           {scripts: accepted(fake.Lose(3), fake.Ack(-2), fake.Ack(2), fake.Hang)},
	"ack of nothing yet":     {scripts: accepted(fake.Ack(-1), fake.Store(1), fake.Ack(-1), fake.Serve), set: noRetry},
	"ack without offset":     {scripts: accepted(fake.Lose(3), fake.AckWithoutOffset, fake.Hang)},
	"ack beyond":             {scripts: accepted(fake.Lose(3), fake.Ack(3), fake.Hang)},
	"commit and die":         {scripts: accepted(fake.Store(3), fake.Reset), want: "0 1 2 0 1 2"},
	"unavailable":            {scripts: accepted(fake.Store(2), fake.Ack(0), fake.Fail(codes.Unavailable)), want: "0 1 1 2"},
	"failed precondition":    {scripts: accepted(fake.Lose(1), fake.Fail(codes.FailedPrecondition))},
	"invalid once":           {scripts: accepted(fake.Lose(1), fake.Fail(codes.InvalidArgument)), set: settings{"max_inflight_messages": 1}},
	"expired in mid-stream":  {scripts: accepted(fake.Lose(1), fake.ExpireTokens, fake.Fail(codes.Unauthenticated))},
	"expired after progress": {scripts: slices.Repeat(accepted(fake.Store(1), fake.AckStored, fake.Fail(codes.Unauthenticated)), 2)},
	"progress resets":        {scripts: slices.Repeat(accepted(fake.Store(1), fake.AckStored, fake.Fail(codes.Internal)), 3), set: settings{"retries": 1}},
	"signal, no duration":    {scripts: accepted(fake.Lose(3), fake.SignalWithoutDuration, fake.Hang), set: noRetry},
	"signal, 0s":             {scripts: accepted(fake.Store(3), fake.Ack(1), fake.Signal(0), fake.Hang), set: noRetry, want: "0 1 2 2"},
	"signal, early acks":     {scripts: accepted(fake.Store(1), fake.Signal(time.Hour), fake.AckStored, fake.Serve), set: noRetry},
	"signal, no acks":        {scripts: accepted(fake.Lose(3), fake.Signal(5*time.Second), fake.Hang), set: noRetry},
	"signal, then error":     {scripts: accepted(fake.Lose(3), fake.Signal(time.Hour), fake.Fail(codes.Unavailable)), set: noRetry},
	"expired at rotation":    {scripts: accepted(fake.Lose(3), fake.ExpireTokens, fake.Signal(0)), set: noRetry},
}

func (c trouble) meet(w *world) {
	w.Script(orders, c.scripts...)
	w.open(c.set)
	for id := range 3 {
		w.write(batch(1, int64(id), order(id, "a")))
	}
}

func (w *world) threeAreDurable() {
	for range 3 {
		if o := w.outcome(sdk.Durable); !slices.Contains(w.column(orders, "id"), fmt.Sprint(o.From)) {
			w.t.Errorf("position %d is durable before it is in the table", o.From)
		}
	}
	w.check(w.writer.Close(w.t.Context()))
}

func TestTroubleThatPasses(t *testing.T) {
	together(t, passing, func(t *testing.T, c trouble) {
		w := plainWorld(t)
		c.meet(w)
		w.threeAreDurable()
		w.wantColumn(orders, "id", cmp.Or(c.want, "0 1 2"))
	})
}

func TestTroubleThatEndsTheSession(t *testing.T) {
	denied := fake.Script{fake.Fail(codes.PermissionDenied)}
	together(t, map[string]trouble{
		"accept and drop":      {slices.Repeat(accepted(fake.Lose(1), fake.Reset), 3), settings{"retries": 2}, "no progress after 2 retries", sdk.KindRetryable},
		"no ack":               {accepted(fake.Store(3), fake.Hang), settings{"retries": 0, "ack_timeout": "200ms"}, "ack_timeout", sdk.KindRetryable},
		"table gone":           {accepted(fake.Lose(1), fake.Fail(codes.NotFound)), nil, "NotFound", sdk.KindFatal},
		"unimplemented":        {reopening(fake.Fail(codes.Unimplemented)), nil, "check endpoint", sdk.KindFatal},
		"bad descriptor":       {reopening(fake.Fail(codes.InvalidArgument)), nil, "InvalidArgument", sdk.KindFatal},
		"denied in mid-stream": {slices.Repeat(accepted(fake.Lose(1), denied[0]), 2), nil, "MODIFY", sdk.KindFatal},
		"denied twice":         {append(reopening(denied...), denied), nil, "MODIFY", sdk.KindFatal},
	}, func(t *testing.T, c trouble) {
		w := plainWorld(t)
		c.meet(w)
		w.wantError(w.failure(), c.kind, orders, c.want)
	})
}

func TestConnections(t *testing.T) {
	together(t, map[string]func(*testing.T){
		"one ack for a hundred": oneAckForAHundred, "late acks": lateAcks, "goaway": goAway, "no reading": serverDoesNotRead,
		"no answer": createHangs, "tokens": tokenEndpoint, "streams": severalStreams, "tls and proxy": throughAProxy, "no tls, no proxy": pastAProxy,
	}, func(t *testing.T, run func(*testing.T)) { run(t) })
}

func oneAckForAHundred(t *testing.T) {
	w := plainWorld(t)
	w.Script(orders, accepted(fake.Store(100), fake.AckStored, fake.Serve)...)
	w.open(noRetry)
	for id := range 100 {
		w.write(batch(2, int64(id), order(id, "a")))
	}
	if w.check(w.writer.Close(t.Context())); len(w.outcomes) != 200 || len(w.column(orders, "id")) != 200 {
		t.Errorf("%d outcomes for the rows %v", len(w.outcomes), w.column(orders, "id"))
	}
}

// That late acknowledgements spare the second send is tested in ingest, on a fake clock.
func lateAcks(t *testing.T) {
	w := plainWorld(t)
	trouble{scripts: accepted(fake.Store(1), fake.Signal(0), fake.StoreUntilHalfClose, fake.AckStored), set: noRetry}.meet(w)
	w.threeAreDurable()
}

func goAway(t *testing.T) {
	w := newWorld(t, plainColumns, fake.Options{GoAwayAfter: 2 * time.Second})
	trouble{scripts: accepted(fake.Hang), set: settings{"ack_timeout": "1h"}}.meet(w)
	w.threeAreDurable()
}

func serverDoesNotRead(t *testing.T) {
	w := plainWorld(t)
	w.Script(orders, accepted(fake.Hang)...)
	w.open(settings{"max_inflight_bytes": "2MiB", "ack_timeout": "1h"})
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Second)
	defer cancel()
	for n := int64(1); w.writer.Write(ctx, batch(1, n, order(0, strings.Repeat("x", 512<<10)))) == nil; n++ {
		if n > 4 {
			t.Fatal("the sink takes more than max_inflight_bytes")
		}
	}
	if err := w.writer.Close(ctx); err == nil || len(w.outcomes) > 0 {
		t.Errorf("Close returned %v after %d outcomes", err, len(w.outcomes))
	}
}

func createHangs(t *testing.T) {
	w := plainWorld(t)
	w.Script(orders, fake.Script{fake.Hang})
	w.wantError(w.tryOpen(settings{"connect_timeout": "1s"}), sdk.KindRetryable, "deadline exceeded")
}

func tokenEndpoint(t *testing.T) {
	w := plainWorld(t)
	for code, kind := range map[int]sdk.Kind{401: sdk.KindFatal, 429: sdk.KindRetryable, 500: sdk.KindRetryable} {
		w.FailTokens(code)
		w.wantError(w.tryOpen(nil), kind, fmt.Sprint("HTTP ", code))
	}
	w.wantError(w.tryOpen(settings{"client_secret": "wrong"}), sdk.KindFatal, "client_secret")
	busy := func(*fake.Stream) error { w.FailTokens(429, 500); return nil }
	trouble{scripts: accepted(fake.Lose(3), busy, fake.ExpireTokens, fake.Signal(0))}.meet(w)
	w.threeAreDurable()
}

// Each stream acknowledges one message only, so all three must be used.
func severalStreams(t *testing.T) {
	w := plainWorld(t)
	w.Script(orders, slices.Repeat(accepted(fake.Store(1), fake.AckStored, fake.Hang), 3)...)
	w.open(settings{"streams": 3, "retries": 0, "max_message_bytes": "1KiB"})
	w.write(batch(3, 0, order(7, strings.Repeat("x", 600))))
	w.check(w.writer.Close(t.Context()))
	if w.wantColumn(orders, "id", "7 7 7"); w.Counts() != (fake.Counts{Streams: 3, Tokens: 2}) {
		t.Errorf("%+v, want one token for the catalog and one for all streams", w.Counts())
	}
}
