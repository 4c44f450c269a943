package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/twg-io/twg/host/plugins"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/frame"
	"github.com/twg-io/twg/test/rig"
)

// The process counts how long trouble lasts, so a host must not replace it.
func TestProcessOutlivesPassingTrouble(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "lake")
	s, _, err := plugins.Supervise(t.Context(), plugins.Spec{
		File:     plugins.File{Name: "parquet", Path: rig.Plugin(t, "plugins/parquet")},
		Settings: sdk.NewSettings(fmt.Appendf(nil, `{"dir":%q}`, dir)),
	})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	pid := s.Status().PID
	for i, step := range []struct {
		before func() error
		want   string
	}{
		{func() error { return os.WriteFile(dir, nil, 0o600) }, "not a directory"},
		{func() error { return os.Remove(dir) }, "<nil>"},
		{func() error { return os.RemoveAll(dir) }, "no such file"},
		{func() error { return nil }, "<nil>"}, // the directory is made again
	} {
		if err := step.before(); err != nil {
			t.Fatal(err)
		}
		if err := writeOne(t, s.Sink(), int64(i+1)); !strings.Contains(fmt.Sprint(err), step.want) || s.Status().PID != pid {
			t.Fatalf("step %d: %v, want %s; process %d, was %d", i, err, step.want, s.Status().PID, pid)
		}
	}
}

// writeOne writes a record in a session of its own.
func writeOne(t *testing.T, sink sdk.Sink, position int64) (err error) {
	result := make(chan error, 2)
	w, err := sink.Open(t.Context(), sdk.Session{ID: uint64(position), Limits: sdk.DefaultLimits, Granularity: sdk.GranularityRecord,
		Report: func(sdk.Receipt) { result <- nil }, Fail: func(err error) { result <- err }})
	if err != nil {
		return err
	}
	closing, abort := context.WithCancel(t.Context())
	defer func() {
		if err != nil {
			abort() // as a pipeline does
		}
		w.Close(closing)
		abort()
	}()
	if err := w.Write(t.Context(), oneRecord(t, position)); err != nil {
		return err
	}
	return <-result
}

func oneRecord(t *testing.T, position int64) *sdk.Batch {
	var b frame.Builder
	stream := sdk.Stream{Topic: "t"}
	b.Append(b.Stream(stream), &frame.Record{Position: position})
	encoded, err := b.Encode(nil)
	if err != nil {
		t.Fatal(err)
	}
	v, err := frame.Open(encoded)
	if err != nil {
		t.Fatal(err)
	}
	return &sdk.Batch{Seq: 1, Frame: v, IDs: make([]byte, 16), Spans: []sdk.Span{{Stream: stream, From: position, Next: position + 1, Run: 1}}}
}
