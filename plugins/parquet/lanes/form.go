package lanes

import (
	"bytes"
	"io"
	"slices"

	"github.com/twg-io/twg/plugins/parquet/disk"
	"github.com/twg-io/twg/plugins/parquet/linklog"
	"github.com/twg-io/twg/plugins/parquet/rawfile"
)

// Dir is where the lanes are kept, inside the directory of the data.
const Dir = "_twg"

// form is what a log's files look like.
type form uint8

const (
	// undecided: nothing was written yet, and an earlier twg may still begin a
	// plain log.
	undecided form = iota
	// plain files are an earlier twg's. Such a log is continued, so that both
	// versions can share it, until Convert ends it.
	plain
	// wrapped files are Parquet files without rows, harmless to readers that
	// descend into Dir.
	wrapped
)

const (
	wrappedSuffix = ".parquet"
	// wrappedMark is an empty file that says the log is wrapped. An earlier twg
	// refuses this name, and so cannot begin a second log beside it.
	wrappedMark = "0" + suffix
)

func formOf(dir disk.Dir) (form, error) {
	names, err := dir.List()
	switch {
	case slices.Contains(names, wrappedMark):
		return wrapped, err
	case len(commits(names, suffix)) > 0:
		return plain, err
	}
	return undecided, err
}

// commits picks the names of one log, ascending.
func commits(names []string, suffix string) (out []string) {
	for _, name := range names {
		if _, ok, _ := linklog.Number(name, suffix); ok {
			out = append(out, name)
		}
	}
	slices.Sort(out)
	return out
}

func (f form) codec(st *state) linklog.Codec[*entry] {
	if f == plain {
		return holder{st}
	}
	return wrapper{holder{st}}
}

// wrapper is the codec of a wrapped log.
type wrapper struct{ holder }

func (wrapper) Suffix() string { return wrappedSuffix }

func (wrapper) Read(r io.ReaderAt, size int64) (*entry, error) {
	b, err := readAll(r, size)
	if err == nil {
		b, err = rawfile.Unwrap(b)
	}
	if err != nil {
		return nil, err
	}
	return parse(b)
}

func (wrapper) Write(w io.Writer, e *entry) error {
	var content bytes.Buffer
	if err := encode(&content, e); err != nil {
		return err
	}
	file, err := rawfile.Wrap(content.Bytes())
	if err == nil {
		_, err = w.Write(file)
	}
	return err
}
