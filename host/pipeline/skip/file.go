package skip

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"

	"github.com/twg-io/twg/sdk"
)

// maxFileBytes allows for the largest record with every byte escaped.
const maxFileBytes = 7 * maxRecordBytes

var (
	errNoText = errors.New(`a key, value or header must be a string, null or {"base64": "..."}`)
	unsafeRun = regexp.MustCompile(`[^A-Za-z0-9_]+`)
)

// path is the same at each attempt to skip a record, and no other record's.
func (r *Record) path(dir string) string {
	sum := sha256.Sum256(fmt.Appendf(nil, "%q%q%q%q", r.Pipeline, r.Cluster, r.Topic, r.Incarnation))
	name := fmt.Sprintf("%.100s-%d-%d-%x.json", unsafeRun.ReplaceAllString(string(r.Topic), "_"), r.Partition, r.Position, sum[:6])
	return filepath.Join(dir, name)
}

// save writes the record into dir so that it survives a loss of power.
func (r *Record) save(dir string) error {
	err := makeDir(filepath.Clean(dir))
	if err == nil {
		err = r.write(r.path(dir))
	}
	if err != nil {
		return fmt.Errorf("save the record: %w; choose another directory with --dir", err)
	}
	return nil
}

func (r *Record) write(path string) error {
	f, err := os.CreateTemp(filepath.Dir(path), ".skip-*")
	if err != nil {
		return err
	}
	defer os.Remove(f.Name())
	enc := json.NewEncoder(f)
	enc.SetIndent("", "  ")
	if err := errors.Join(enc.Encode(r), f.Sync(), f.Close()); err != nil {
		return err
	}
	if err := os.Rename(f.Name(), path); err != nil {
		return err
	}
	return syncDir(filepath.Dir(path))
}

// makeDir is os.MkdirAll with each new name made durable.
func makeDir(dir string) error {
	parent := filepath.Dir(dir)
	if _, err := os.Stat(dir); !errors.Is(err, fs.ErrNotExist) || parent == dir {
		return err
	}
	if err := makeDir(parent); err != nil {
		return err
	}
	if err := os.Mkdir(dir, 0o700); err != nil {
		return err
	}
	return syncDir(parent)
}

func syncDir(dir string) error {
	d, err := os.Open(dir)
	if err != nil {
		return err
	}
	return errors.Join(d.Sync(), d.Close())
}

// Load reads the file of a skipped record.
func Load(path string) (*Record, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	r, dec := &Record{}, json.NewDecoder(io.LimitReader(f, maxFileBytes))
	dec.DisallowUnknownFields() // a misspelled "value" would send null
	if err = dec.Decode(r); err == nil {
		err = r.check()
	}
	if err != nil {
		return nil, fmt.Errorf("%s is not a record as twg skip saves it: %w", path, err)
	}
	return r, nil
}

func (r *Record) check() error {
	switch {
	case r.Format != format:
		return fmt.Errorf("twg_skipped_record is %d, not %d", r.Format, format)
	case r.Position < 0 || r.Next <= r.Position || r.Next > sdk.MaxPosition:
		return fmt.Errorf("position %d and next %d are not a range", r.Position, r.Next)
	}
	return nil
}
