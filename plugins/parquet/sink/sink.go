// Package sink is the Parquet sink: batches of records become rows of
// files, and a file that is complete becomes a commit of the log in its
// directory (dirlog, or tablelog if typed). Its receipts say that the commit is durable.
package sink

import (
	"context"
	"errors"
	"sync"

	"github.com/twg-io/twg/plugins/parquet/dirlog"
	"github.com/twg-io/twg/plugins/parquet/disk"
	"github.com/twg-io/twg/plugins/parquet/lanes"
	"github.com/twg-io/twg/plugins/parquet/merge"
	"github.com/twg-io/twg/plugins/parquet/trouble"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/sinkkit"
)

// Sink implements sdk.Sink, sdk.Replayer, sdk.Inventory, sdk.RefusedLister and sdk.RecoveryStore.
type Sink struct {
	dial     func(path string, create bool) (disk.Dir, error)
	warned   sync.Once // of the directory's state
	trouble  trouble.Watch
	sessions sinkkit.Sessions[*writer]

	mu    sync.Mutex // held while a log is opened
	set   *Settings
	dir   merge.Directory
	lanes *lanes.Store
}

// New returns the sink of a local directory.
func New() *Sink { return NewOn(disk.Default) }

// NewOn returns a sink on another file layer.
func NewOn(dial func(path string, create bool) (disk.Dir, error)) *Sink { return &Sink{dial: dial} }

// Describe implements sdk.Plugin.
func (*Sink) Describe() sdk.Description {
	return sdk.Description{
		Name:    "parquet",
		Version: "0.1.0",
		Kind:    sdk.KindSink,
		Doc:     "Raw records or typed tables as Parquet files in a local directory that is a log: files appear complete, once, in order.",
		Schema:  sdk.SchemaOf(Settings{}),
	}
}

// open returns the log, opening it first or, where it broke, again.
func (s *Sink) open(ctx context.Context) (none merge.Directory, _ Settings, _ error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.set == nil {
		return none, Settings{}, sdk.Errorf(sdk.KindFatal, "open parquet sink", "it was not configured")
	}
	if s.dir.Log != nil && s.dir.Log.Broken() == nil {
		return s.dir, *s.set, nil
	}
	l, err := s.openLog(ctx)
	if err = s.judge(*s.set, opening, err); err != nil {
		return none, Settings{}, err
	}
	s.dir = l // a broken one may still be in use by its session
	return l, *s.set, nil
}

func (s *Sink) openLog(ctx context.Context) (merge.Directory, error) {
	dir, err := s.dial(s.set.Dir, s.set.Create)
	if err != nil {
		return merge.Directory{}, dialError(s.set.Dir, err)
	}
	open := merge.OpenRaw
	if s.set.typed() {
		open = merge.OpenTyped
	}
	l, err := open(ctx, dir)
	if err != nil {
		dir.Close()
	}
	return l, err
}

// settings are there once the log was opened.
func (s *Sink) settings() Settings {
	s.mu.Lock()
	defer s.mu.Unlock()
	return *s.set
}

// Open implements sdk.Sink. It waits until the previous session's work has
// been committed or aborted.
func (s *Sink) Open(ctx context.Context, ses sdk.Session) (sdk.Writer, error) {
	return s.sessions.Open(ctx, func() (*writer, error) {
		s.distrustLog()
		dir, set, err := s.open(ctx)
		if err != nil {
			return nil, err
		}
		s.warned.Do(func() { warnOfDirectory(ctx, dir, set, ses.Role) })
		w, err := newWriter(ctx, dir, set, ses, func(err error) error { return s.judge(set, writing, err) })
		if err != nil {
			s.forget(dir.Log)
		}
		return w, err
	})
}

// distrustLog has the log opened again after a session that failed: the
// directory may have been removed or mounted anew.
func (s *Sink) distrustLog() {
	w, ok := s.sessions.Newest()
	if ok && w.Err() != nil && !errors.Is(w.Err(), sinkkit.ErrAborted) {
		s.forget(w.log)
	}
}

func (s *Sink) forget(l *dirlog.Log) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.dir.Log == l {
		s.dir = merge.Directory{}
	}
}
