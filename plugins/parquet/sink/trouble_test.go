package sink

import (
	"bytes"
	"errors"
	"log/slog"
	"os"
	"slices"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twg-io/twg/plugins/parquet/disk"
	"github.com/twg-io/twg/plugins/parquet/linklog"
	"github.com/twg-io/twg/sdk"
)

func failing(m *disk.Mem, failingOp string, code error) {
	m.Fail = func(op, _ string) error {
		if op == failingOp {
			return code
		}
		return nil
	}
}

// tryToWrite is one attempt of a host: a session, a look at the coverage, a file.
func tryToWrite(t *testing.T, s *Sink) error {
	ses := openSession(t, s, sdk.GranularityRecord)
	held, err := s.Coverage(t.Context(), sdk.LaneRaw, []sdk.Stream{streamA})
	if err != nil {
		return err
	}
	at := held[0].Set.FirstHole()
	seq, err := ses.try(full(t, streamA, sdk.Epoch{}, at, at+1))
	if err == nil && ses.outcome(seq) != sdk.Durable {
		err = ses.failed
	}
	return err
}

var attempts = map[string]struct {
	failingOp string
	try       func(*testing.T, *Sink) error
}{
	"open": {"list", func(t *testing.T, s *Sink) error { _, err := s.Open(t.Context(), sdk.Session{}); return err }},
	"seal": {"sync", tryToWrite},
	"acquire": {"write", func(t *testing.T, s *Sink) error {
		_, err := s.Acquire(t.Context(), "host", []sdk.Stream{streamA})
		return err
	}},
	"lanes": {"write", func(t *testing.T, s *Sink) error {
		return s.Record(t.Context(), "lake", []sdk.CoverageRecord{{Stream: streamA, LiveFloor: 1}})
	}},
}

// never is more minutes than any limit.
const never = 17

// minutesUntilFatal tries once a minute.
func minutesUntilFatal(t *testing.T, code error, try func() error) int {
	for minute := range never {
		err := try()
		if !errors.Is(err, code) {
			t.Fatalf("got %v, want %v", err, code)
		}
		if sdk.KindOf(err) == sdk.KindFatal {
			return minute
		}
		time.Sleep(time.Minute)
	}
	return never
}

func TestEveryErrorCode(t *testing.T) {
	for want, codes := range map[int][]syscall.Errno{
		never: {syscall.ENOSPC, syscall.EDQUOT, syscall.EMFILE, syscall.ENFILE, syscall.ENOMEM, syscall.ENOLCK},
		15:    {syscall.EIO, syscall.ESTALE, syscall.ETIMEDOUT, syscall.ENOTCONN, syscall.ECONNABORTED, syscall.EAGAIN, syscall.EBUSY, syscall.EINTR},
		5:     {syscall.EACCES, syscall.EPERM, syscall.EROFS, syscall.ENOENT, syscall.ENOTDIR, syscall.ENXIO},
		0:     {syscall.EFBIG, syscall.ENAMETOOLONG, syscall.ELOOP, syscall.ENOTSUP, syscall.ENOSYS, syscall.EINVAL},
	} {
		for _, code := range codes {
			for name, a := range attempts {
				synctest.Test(t, func(t *testing.T) {
					m := disk.NewMem()
					s := newSink(t, m, `,"compression":"none"`)
					failing(m, a.failingOp, code)
					if got := minutesUntilFatal(t, code, func() error { return a.try(t, s) }); got != want {
						t.Errorf("%s, %v: tried for %d minutes, want %d", name, code, got, want)
					}
				})
			}
		}
	}
}

func TestPatienceBeginsAnew(t *testing.T) {
	for name, between := range map[string]func(*testing.T, *disk.Mem, *Sink){
		"after a success":     func(t *testing.T, m *disk.Mem, s *Sink) { m.Fail = nil; _ = tryToWrite(t, s) },
		"after other trouble": func(t *testing.T, m *disk.Mem, s *Sink) { failing(m, "write", syscall.ENOSPC); _ = tryToWrite(t, s) },
		"after a long pause":  func(*testing.T, *disk.Mem, *Sink) { time.Sleep(time.Hour) },
	} {
		synctest.Test(t, func(t *testing.T) {
			m := disk.NewMem()
			s := newSink(t, m, `,"compression":"none"`)
			_ = tryToWrite(t, s)
			for range 2 {
				failing(m, "write", syscall.EACCES)
				if got := minutesUntilFatal(t, syscall.EACCES, func() error { return tryToWrite(t, s) }); got != 5 {
					t.Errorf("%s: tried for %d minutes", name, got)
				}
				between(t, m, s)
			}
		})
	}
}

func TestItSaysWhyItWaits(t *testing.T) {
	var said bytes.Buffer
	defer slog.SetDefault(slog.New(slog.NewTextHandler(os.Stderr, nil)))
	slog.SetDefault(slog.New(slog.NewTextHandler(&said, &slog.HandlerOptions{Level: slog.LevelDebug})))
	synctest.Test(t, func(t *testing.T) {
		m := disk.NewMem()
		s := newSink(t, m, "")
		for _, c := range []struct {
			code error
			want string
		}{
			{syscall.ENOSPC, `reason="cannot write rows to mem: no space left on device; free some space or raise the quota; inodes count too (df -i)" until=""`},
			{syscall.EROFS, `until=2000-01-01T00:05:00Z`},
			{nil, `twg.done_waiting`},
		} {
			said.Reset()
			failing(m, "write", c.code)
			if err := tryToWrite(t, s); !strings.Contains(said.String(), c.want) {
				t.Errorf("%v: said %q, want %q", err, &said, c.want)
			}
		}
	})
}

func TestUnsuitableFileSystemIsRefusedAtOnce(t *testing.T) {
	for _, c := range []struct {
		op   string
		code syscall.Errno
		kind sdk.Kind
		says string
	}{
		{"link", syscall.EPERM, sdk.KindFatal, "no hard links"},  // exFAT
		{"link", syscall.ENOSYS, sdk.KindFatal, "no hard links"}, // FUSE
		{"link", syscall.ENOTSUP, sdk.KindFatal, "no hard links"},
		{"link", syscall.EMLINK, sdk.KindFatal, "no hard links"},
		{"link", syscall.EXDEV, sdk.KindFatal, "no hard links"},
		{"create", syscall.ENOSYS, sdk.KindFatal, "no file locks"},
		{"syncdir", syscall.EINVAL, sdk.KindFatal, "local file system"},
		{"link", syscall.ENOSPC, sdk.KindRetryable, "free some space"},
		{"link", syscall.EIO, sdk.KindRetryable, "mounted object store"}, // rclone
	} {
		for _, mode := range []string{"", appending} {
			m := disk.NewMem()
			failing(m, c.op, c.code)
			_, err := newSink(t, m, mode).Open(t.Context(), sdk.Session{})
			left, _ := m.Dir().List()
			if sdk.KindOf(err) != c.kind || !strings.Contains(err.Error(), c.says) || slices.ContainsFunc(left, linklog.IsTemp) {
				t.Errorf("%+v%s: %v; left %q", c, mode, err, left)
			}
		}
	}
}
