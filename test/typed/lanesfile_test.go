//go:build services

package typed

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/twg-io/twg/internal/devkafka"
)

// lanesFile is a copy of lanes.hcl that a case edits.
type lanesFile struct {
	w          *world
	path, text string
}

func (w *world) lanes() *lanesFile {
	text, err := os.ReadFile("../../" + examples + "lanes.hcl")
	must(w.t, err)
	return (&lanesFile{w, filepath.Join(w.t.TempDir(), "lanes.hcl"), string(text)}).set("")
}

func (f *lanesFile) edit(old, text string) *lanesFile {
	if old == "" || !strings.Contains(f.text, old) {
		f.w.t.Fatalf("the example lacks %q", old)
	}
	f.text = strings.Replace(f.text, old, text, 1)
	must(f.w.t, os.WriteFile(f.path, []byte(f.text), 0o644))
	return f
}

// set adds to the pipeline block.
func (f *lanesFile) set(text string) *lanesFile { return f.edit("  source ", text+"\n  source ") }

func (f *lanesFile) without(sink string) *lanesFile {
	return f.edit(regexp.MustCompile(`(?s)sink "postgres" "`+sink+`".*?\n  }`).FindString(f.text), "")
}

// inFiles moves a trail into a directory beside the file.
func (f *lanesFile) inFiles(role string) *lanesFile {
	return f.without(role).set(fmt.Sprintf("sink \"parquet\" %[1]q {\nrole = %[1]q\nconfig {\nmode = \"append\"\ndir = %q\n}\n}", role, filepath.Join(filepath.Dir(f.path), role)))
}

// says runs a command on the file, and looks for texts in its output whatever the spacing.
func (f *lanesFile) says(command string, want ...string) string {
	f.w.t.Helper()
	out, err := f.w.twg(append(strings.Fields(command), f.path)...).CombinedOutput()
	f.w.t.Logf("twg %s\n%s", command, out)
	for _, text := range want {
		if err != nil || !strings.Contains(strings.Join(strings.Fields(string(out)), " "), text) {
			f.w.t.Fatalf("want %q; error: %v", text, err)
		}
	}
	return string(out)
}

func (w *world) order(values ...string) {
	for _, v := range values {
		w.send(kgo.StringRecord(v))
	}
}

func (w *world) send(records ...*kgo.Record) {
	must(w.t, w.broker.Create(devkafka.Topic{Name: "orders", Partitions: 1}))
	for _, r := range records {
		r.Topic = "orders"
	}
	must(w.t, w.producer.ProduceSync(w.t.Context(), records...).FirstErr())
}
