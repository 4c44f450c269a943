package schemas

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"syscall"

	"github.com/twg-io/twg/host/contract/avro"
	"github.com/twg-io/twg/host/contract/jsonschema"
	"github.com/twg-io/twg/host/contract/protobuf"
	"github.com/twg-io/twg/host/contract/spec"
	"github.com/twg-io/twg/sdk"
)

const maxFileBytes = 16 << 20

// schema is parsed, and has the one field that belongs to its format.
type schema struct {
	format   spec.Format
	avro     *avro.Schema
	protobuf *protobuf.File
	json     func() (sdk.Column, error)
	digest   *digest
}

// digest sums up the texts of a schema, in whichever order they are read.
type digest struct {
	mu    sync.Mutex
	sum   [sha256.Size]byte
	bytes int
}

func (d *digest) add(text string, err error) (string, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for i, b := range sha256.Sum256([]byte(text)) {
		d.sum[i] += b
	}
	d.bytes += len(text)
	return text, err
}

// parse reads the last of names. Those before it are what it refers to, if that is known.
func parse(ctx context.Context, format spec.Format, names []string, source func(string) (string, error)) (s *schema, err error) {
	texts, name := &digest{}, names[len(names)-1]
	read := func(name string) (string, error) { return texts.add(source(name)) }
	s = &schema{format: format, digest: texts}
	switch format {
	case spec.Avro:
		s.avro, err = parseAvro(names, read)
	case spec.Protobuf:
		s.protobuf, err = protobuf.Compile(ctx, name, read)
	default: // records of JSON can be read whatever their schema says
		s.json = func() (sdk.Column, error) { return jsonschema.Column(name, source) }
		_, err = read(name)
	}
	return s, err
}

func parseAvro(names []string, read func(string) (string, error)) (s *avro.Schema, err error) {
	texts := make([]string, len(names))
	for i, name := range names {
		if texts[i], err = read(name); err != nil {
			return nil, err
		}
	}
	if s, err = avro.Parse(texts...); err != nil {
		return nil, fmt.Errorf("%s: %w", names[len(names)-1], err)
	}
	return s, nil
}

// notFound is about a schema that another one refers to.
type notFound struct{ name, where string }

func (e notFound) Error() string { return fmt.Sprintf("%q is %s", e.name, e.where) }
func (notFound) Unwrap() error   { return fs.ErrNotExist }

func parseFile(ctx context.Context, format spec.Format, path string) (*schema, error) {
	return parse(ctx, format, []string{path}, func(name string) (string, error) {
		if name == path {
			return readFile(path)
		}
		return readImport(path, name)
	})
}

// readImport looks beside a file and then above it, because imports are written
// from the root of a tree of schemas.
func readImport(importer, name string) (string, error) {
	at, err := filepath.Abs(importer)
	for ; err == nil && at != filepath.Dir(at); at = filepath.Dir(at) {
		if text, err := readFile(filepath.Join(filepath.Dir(at), name)); !errors.Is(err, fs.ErrNotExist) && !errors.Is(err, syscall.ENOTDIR) {
			return text, err
		}
	}
	return "", notFound{name, "neither beside the file nor in a directory above it"}
}

func readFile(path string) (string, error) {
	f, err := os.Open(path)
	if err != nil {
		return "", err
	}
	defer f.Close()
	text, err := io.ReadAll(io.LimitReader(f, maxFileBytes+1))
	if len(text) > maxFileBytes {
		return "", fmt.Errorf("%s is larger than %d MiB", path, maxFileBytes>>20)
	}
	return string(text), err
}

// as returns the schema that reads what s wrote for a reader, which may be nil.
func (s *schema) as(reader *schema) *schema {
	switch {
	case reader == nil || reader.format != s.format || s.format == spec.JSON:
		return s
	case s.format == spec.Avro:
		return &schema{format: s.format, avro: s.avro.As(reader.avro)}
	}
	return &schema{format: s.format, protobuf: s.protobuf.As(reader.protobuf)}
}

func (s *schema) fingerprint() string {
	if s == nil {
		return ""
	}
	return fmt.Sprintf("%x", s.digest.sum)
}
