package dirlog

import (
	"context"
	"fmt"
	"io"
	"sync"

	"github.com/twg-io/twg/plugins/parquet/disk"
	"github.com/twg-io/twg/plugins/parquet/footer"
	"github.com/twg-io/twg/plugins/parquet/linklog"
	"github.com/twg-io/twg/plugins/parquet/parts"
	"github.com/twg-io/twg/plugins/parquet/rawfile"
)

// Log is a directory that is a log. Methods may be called from any goroutine.
type Log struct {
	log *linklog.Log[*footer.Footer]
	dir disk.Dir
	*known
	files    *parts.Index
	listedAt uint64 // the newest checkpoint when files were listed
}

// known is what the commits that were read add up to. state is held only for
// moments; it is taken inside the log's lock.
type known struct {
	state sync.RWMutex
	st    *state
}

// Temp is a file that is to become a commit. One goroutine at a time.
type Temp = linklog.Temp

// ErrMoved: see linklog.ErrMoved.
var ErrMoved = linklog.ErrMoved

const suffix = ".parquet"

// FileName is commit n's name.
func FileName(n uint64) string { return linklog.Name(n, suffix) }

// Open reads the log in dir, removes what dead writers left, and makes what
// it has read durable. It takes dir over; Close closes it.
func Open(ctx context.Context, dir disk.Dir) (*Log, error) {
	return OpenAs(ctx, dir, func(c Codec) Codec { return c })
}

// Codec reads, writes and adds up commits.
type Codec = linklog.Codec[*footer.Footer]

// OpenAs is Open for a log whose commits say more: extend wraps the raw codec.
func OpenAs(ctx context.Context, dir disk.Dir, extend func(Codec) Codec) (*Log, error) {
	k := &known{st: newState()}
	l, err := linklog.Open(ctx, dir, extend(codec{k}))
	if err != nil {
		return nil, err
	}
	l.Follows = true
	return &Log{log: l, dir: dir, known: k, files: &parts.Index{Folder: parts.Folder{Dir: dir, Suffix: suffix}}}, nil
}

// Links is the log underneath, for commits that change no coverage.
func (l *Log) Links() *linklog.Log[*footer.Footer] { return l.log }

// Newest reads the log to its end, makes it durable, and returns its last number.
func (l *Log) Newest(ctx context.Context) (n uint64, err error) {
	err = l.log.Current(ctx, func() error {
		n = l.log.Next() - 1
		return nil
	})
	return n, err
}

// Path is the directory's name, for people.
func (l *Log) Path() string { return l.log.Path() }

// Dir is the directory. It stays the Log's to close.
func (l *Log) Dir() disk.Dir { return l.dir }

// Close releases the directory. No call may be running.
func (l *Log) Close() error { return l.log.Close() }

// Broken returns why this Log can no longer be used; nil: it can.
func (l *Log) Broken() error { return l.log.Broken() }

// Temp creates a file that no reader sees.
func (l *Log) Temp() (*Temp, error) { return l.log.Temp() }

// codec is linklog's view of the footers.
type codec struct{ *known }

func (codec) Suffix() string                            { return suffix }
func (codec) ID(f *footer.Footer) [16]byte              { return f.CommitID }
func (codec) IsCheckpoint(f *footer.Footer) bool        { return f.Kind == footer.Checkpoint }
func (codec) Write(w io.Writer, f *footer.Footer) error { return rawfile.Empty(w, f) }

// Entries lets a secondary's checkpoints count for nothing, so that they keep their
// interval: people delete its old files, and must know how many to leave.
func (codec) Entries(f *footer.Footer) int {
	if f.Kind == footer.Checkpoint && len(f.Epochs) == 0 && f.Typed == nil {
		return 0
	}
	return len(f.Spans) + len(f.Voids) + len(f.Epochs) + len(f.Cursors)
}

func (codec) Read(r io.ReaderAt, size int64) (*footer.Footer, error) {
	f, err := footer.Read(r, size)
	if err == nil && f.Typed != nil {
		return nil, fmt.Errorf(`it holds typed tables, and %w: set mode = "append", or choose another dir`, linklog.ErrForeign)
	}
	return f, err
}

func (codec) Repair() string {
	return "or move this commit and all later ones out of the directory, with any merged files that twg then names: what they hold is then read from the source again, where the source still has it. If the directory is a secondary's, give that sink another name in the file as well: under the old one it counts as having them"
}

func (c codec) Reset() {
	c.state.Lock()
	defer c.state.Unlock()
	c.st = newState()
}

func (c codec) Apply(f *footer.Footer) error {
	c.state.Lock()
	defer c.state.Unlock()
	return c.st.apply(f)
}

func (c codec) Whole() *footer.Footer { return c.st.whole() }

// plain builds a commit of no rows.
func (l *Log) plain(f *footer.Footer) (*Temp, *footer.Footer, error) {
	f.CommitID = NewCommitID()
	return l.log.Plain(f)
}
