package skip

import (
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/frame"
)

func TestASavedRecordComesBackByteForByte(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "new", "dir")
	contents := [][]byte{nil, {}, []byte("null"), []byte("../../a\x00\n\"é<\u2028"), {0xff}, {0xfe}, []byte(`{"base64":"AA=="}`), []byte(strings.Repeat("long", 100))}
	for i, b := range contents {
		stream := sdk.Stream{Cluster: "c", Topic: string(b), Incarnation: "i", Partition: int32(min(i, 1))}
		row := frame.Record{Position: 7, TimestampMS: -1 << 62, TimestampKind: frame.TimestampAppend, Key: b, Value: b, Headers: []frame.Header{{Name: string(b), Value: b}, {Name: string(b)}}}
		r := newRecord("p", stream, &row, 9)
		if err := r.save(dir); err != nil {
			t.Fatal(err)
		}
		got, err := Load(r.path(dir))
		if err != nil || got.Stream() != stream || got.Next != 9 || !reflect.DeepEqual(got.row(), row) {
			t.Errorf("%q came back as %+v: %v", b, got, err)
		}
	}
	if files, _ := os.ReadDir(dir); len(files) != len(contents) {
		t.Errorf("%d records are in the files %v", len(contents), files)
	}
}

func TestLoadRefusesOtherFiles(t *testing.T) {
	const head = `{"twg_skipped_record":1,"position":1,`
	for content, want := range map[string]string{
		head:                               "EOF",
		`{}`:                               "twg_skipped_record is 0",
		head + `"next":1}`:                 "not a range",
		head + `"next":2,"valeu":"a"}`:     "valeu",
		head + `"next":2,"value":{"a":1}}`: "must be a string",
	} {
		path := filepath.Join(t.TempDir(), "r.json")
		if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
		if _, err := Load(path); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", content, err, want)
		}
	}
}
