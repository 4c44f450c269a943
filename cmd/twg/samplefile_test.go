package main

import (
	"archive/zip"
	"bytes"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/twg-io/twg/host/contract/sample"
)

func zippedRecord() []byte {
	var b bytes.Buffer
	w := zip.NewWriter(&b)
	f, _ := w.Create("orders.ndjson")
	io.WriteString(f, `{"amount":1}`+"\n")
	w.Close()
	return b.Bytes()
}

func TestInferExpandsAsTheSourceDoes(t *testing.T) {
	path := filepath.Join(t.TempDir(), "orders.zip")
	if err := os.WriteFile(path, zippedRecord(), 0o600); err != nil {
		t.Fatal(err)
	}
	if code, stdout, stderr := twg("contract", "infer", path); code != exitOK || !strings.Contains(stdout, `column "amount"`) {
		t.Errorf("exit code %d\n%s%s", code, stdout, stderr)
	}
}

func TestAPipeIsExpandedToo(t *testing.T) {
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	w.Write(zippedRecord())
	w.Close()
	if s, err := sampleOf(r, sample.FileOptions{Records: 3}); err != nil || len(s.Records) != 1 {
		t.Errorf("%+v, %v", s, err)
	}
}
