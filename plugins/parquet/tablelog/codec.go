package tablelog

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/twg-io/twg/plugins/parquet/dirlog"
	"github.com/twg-io/twg/plugins/parquet/footer"
)

// codec adds tables, files and retries to what a raw log's commits say.
type codec struct {
	dirlog.Codec
	log *Log
}

func (codec) Suffix() string { return ".commit" }

func (codec) Repair() string {
	return "or choose another dir: the tables here stay readable, and the source is read again as far as it reaches back"
}

func (codec) Read(r io.ReaderAt, size int64) (*footer.Footer, error) {
	f, err := footer.Read(r, size)
	if err != nil {
		return nil, err
	}
	if f.Typed == nil {
		return nil, errors.New("it is a commit of a raw directory")
	}
	return f, checkFolders(f.Typed)
}

func checkFolders(t *footer.Typed) error {
	names := slices.AppendSeq(slices.Clone(t.Files), maps.Keys(t.Newest))
	for _, declared := range t.Tables {
		names = append(names, declared.Name)
	}
	for _, name := range names {
		if strings.HasPrefix(name, ".") || strings.Contains(name, "/") {
			return fmt.Errorf("%q is not the name of a table", name)
		}
	}
	return nil
}

// Write makes a typed commit of those that dirlog builds by itself.
func (c codec) Write(w io.Writer, f *footer.Footer) error {
	f.Typed = cmp.Or(f.Typed, &footer.Typed{})
	return c.Codec.Write(w, f)
}

// Apply has nothing to forget at a checkpoint: tables, files and retries only grow.
func (c codec) Apply(f *footer.Footer) error {
	c.log.mu.Lock()
	defer c.log.mu.Unlock()
	for _, t := range f.Typed.Tables {
		c.log.tables[t.Name] = t
	}
	maps.Copy(c.log.newest, f.Typed.Newest)
	c.log.retries = max(c.log.retries, f.Typed.Retries)
	return c.Codec.Apply(f)
}

func (c codec) Whole() *footer.Footer {
	f := c.Codec.Whole()
	c.log.mu.Lock()
	defer c.log.mu.Unlock()
	f.Typed = &footer.Typed{Tables: slices.Collect(maps.Values(c.log.tables)), Newest: maps.Clone(c.log.newest), Retries: c.log.retries}
	return f
}

// Finish implements linklog.Finisher.
func (c codec) Finish(n uint64, f *footer.Footer) error {
	for k := range f.Typed.Files {
		if err := c.log.publish(n, f, k); err != nil {
			return fmt.Errorf("put the files of commit %d into their folders: %w", n, err)
		}
	}
	return nil
}
