package main

import (
	"bytes"
	"io"
	"os"
	"time"

	"github.com/twg-io/twg/host/contract/sample"
	"github.com/twg-io/twg/host/contract/spec"
	"github.com/twg-io/twg/plugins/file-source/content"
)

func (c *sampleFlags) fromFile(a *app, name, topic string) (*sample.Sample, error) {
	r := a.stdin
	if name != "-" {
		file, err := os.Open(name)
		if err != nil {
			return nil, usageError("read records: %w", err)
		}
		defer file.Close()
		r = file
	}
	s, err := sampleOf(r, sample.FileOptions{Records: c.Records, Topic: topic, Time: time.Now(), Format: spec.Format(c.Format), At: c.At})
	return s, shown(exitUsage, nil, "read "+name, err)
}

func sampleOf(r io.Reader, o sample.FileOptions) (*sample.Sample, error) {
	text, err := expand(r)
	if err != nil {
		return nil, err
	}
	defer text.Close()
	return sample.FromFile(text, o)
}

// expand does so as file-source does, which needs to go back and forth. So a pipe's beginning
// is held in memory, with some room for what compression may have added.
func expand(r io.Reader) (io.ReadCloser, error) {
	if rest, ok := restOfFile(r); ok {
		return content.Text(rest, rest.Size())
	}
	held, err := io.ReadAll(io.LimitReader(r, sample.MaxBytes+sample.MaxBytes/8))
	if err != nil {
		return nil, err
	}
	return content.Text(bytes.NewReader(held), int64(len(held)))
}

// restOfFile is what is unread of r, if that is a regular file.
func restOfFile(r io.Reader) (*io.SectionReader, bool) {
	file, ok := r.(*os.File)
	if !ok {
		return nil, false
	}
	info, err := file.Stat()
	if err != nil || !info.Mode().IsRegular() {
		return nil, false
	}
	at, err := file.Seek(0, io.SeekCurrent)
	return io.NewSectionReader(file, at, info.Size()-at), err == nil && at < info.Size()
}
