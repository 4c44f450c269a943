package schemas

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/twg-io/twg/host/contract"
	"github.com/twg-io/twg/host/contract/spec"
	"github.com/twg-io/twg/host/contract/value"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/frame"
	"github.com/twg-io/twg/sdk/table"
	"github.com/twg-io/twg/sdk/table/tabletest"
	"github.com/twg-io/twg/test/services/schemaregistry"
)

// registered is only used with the fake as transport.
var registered = spec.Schema{Registry: &spec.Registry{Name: "main", URL: "http://registry.invalid"}}

var otherRegistry = &spec.Registry{Name: "other", URL: "http://other.invalid"}

const idField = `{"name":"id","type":"long"}`

// world is a registry, and contracts for the topic t.
type world struct {
	*testing.T
	fake      schemaregistry.Fake
	other     schemaregistry.Fake // at otherRegistry
	offline   bool
	delay     time.Duration // of each answer
	loaded    *Loaded
	converter *contract.Converter
}

func (w *world) RoundTrip(r *http.Request) (*http.Response, error) {
	if w.delay > 0 {
		select {
		case <-time.After(w.delay):
		case <-r.Context().Done():
			return nil, context.Cause(r.Context())
		}
	}
	if strings.HasPrefix(r.URL.String(), otherRegistry.URL) {
		return w.other.RoundTrip(r)
	}
	return w.fake.RoundTrip(r)
}

func record(name string, fields ...string) string {
	return fmt.Sprintf(`{"type":"record","name":%q,"fields":[%s]}`, name, strings.Join(fields, ","))
}

// register returns the header of the schema's records. Each reference is its own subject.
func (w *world) register(subject, kind, text string, references ...string) string {
	s := schemaregistry.Schema{Type: kind, Text: text}
	for _, name := range references {
		s.References = append(s.References, schemaregistry.Reference{Name: name, Subject: name, Version: 1})
	}
	return header(w.fake.Register(subject, s))
}

func header(id int) string { return string(binary.BigEndian.AppendUint32([]byte{0}, uint32(id))) }

func (w *world) load(contracts ...spec.Contract) (err error) {
	var names []string
	for i := range contracts {
		contracts[i].Name = string(rune('a' + i))
		names = append(names, contracts[i].Name)
	}
	routes := spec.Routes{Topics: map[string][]string{"t": names}}
	w.loaded, err = Load(w.Context(), contracts, routes, Options{Offline: w.offline, Transport: w})
	w.converter = nil
	return err
}

func (w *world) must(err error) {
	if w.Helper(); err != nil {
		w.Fatal(err)
	}
}

// expect compares lines; one that ends in * may go on.
func (w *world) expect(got []string, want ...string) {
	w.Helper()
	ok := len(got) == len(want)
	for i := 0; ok && i < len(want); i++ {
		start, open := strings.CutSuffix(want[i], "*")
		ok = got[i] == want[i] || open && strings.HasPrefix(got[i], start)
	}
	if !ok {
		w.Errorf("got\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

func (w *world) columns() (out []string) {
	for _, c := range w.loaded.Set.Tables()[0].Columns {
		out = append(out, c.Name+" "+c.Type.String()+map[bool]string{true: "?"}[c.Nullable])
	}
	return out
}

func (w *world) values(values ...string) []string {
	return w.convert(values, func(b []byte) *frame.Record { return &frame.Record{Value: b} })
}

func (w *world) tombstones(keys ...string) []string {
	return w.convert(keys, func(b []byte) *frame.Record { return &frame.Record{Key: b} })
}

// convert spells the rows and then the refusals, or why the records wait.
func (w *world) convert(texts []string, record func([]byte) *frame.Record) []string {
	var b frame.Builder
	for i, text := range texts {
		r := record([]byte(text))
		r.Position = int64(i)
		b.Append(b.Stream(frame.Stream{Topic: "t"}), r)
	}
	encoded, err := b.Encode(nil)
	w.must(err)
	view, err := frame.Open(encoded)
	w.must(err)
	if w.converter == nil {
		w.converter = w.loaded.Set.NewConverter(contract.Upsert)
	}
	for {
		typed, _, err := w.converter.Convert(view, nil)
		if !errors.Is(err, value.ErrPending) {
			w.must(err)
			return w.spell(&sdk.Batch{Frame: view, Typed: typed})
		}
		if err := w.loaded.Fetch(w.Context(), err); err != nil {
			return []string{"waits: " + err.Error()}
		}
	}
}

func (w *world) spell(b *sdk.Batch) (lines []string) {
	tables, err := table.Open(w.loaded.Set.Tables(), b)
	w.must(err)
	for _, rows := range tables {
		lines = append(lines, tabletest.Lines(rows)...)
	}
	for _, r := range b.Typed.Refused {
		lines = append(lines, fmt.Sprintf("%s: %s", r.Reason, r.Detail))
	}
	return lines
}

func (w *world) file(path, text string) string {
	if !filepath.IsAbs(path) {
		path = filepath.Join(w.TempDir(), path)
	}
	w.must(os.MkdirAll(filepath.Dir(path), 0o700))
	w.must(os.WriteFile(path, []byte(text), 0o600))
	return path
}
