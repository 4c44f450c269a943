package main

import (
	"fmt"
	"time"
	"unicode/utf8"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/frame"
)

// refusedEntry is a refused record in JSON, without its content.
type refusedEntry struct {
	ID       string `json:"id"`
	Pipeline string `json:"pipeline"`
	Sink     string `json:"sink"`
	streamName
	Position  int64     `json:"position"`
	RefusedAt time.Time `json:"refused_at"`
	Contract  string    `json:"contract"`
	Version   string    `json:"contract_version"`
	Reason    string    `json:"reason"`
	Rule      string    `json:"rule"`
	Detail    string    `json:"detail"`
}

func (k refusedStore) entry(r *sdk.RefusedRecord) refusedEntry {
	hide := k.file.config.Secrets.Hide
	name := nameOf(r.Stream)
	name.Cluster, name.Topic = hide(name.Cluster), hide(name.Topic)
	return refusedEntry{recordIDText(r.ID), k.pipeline.Name, k.sink.Name, name, r.Record.Position, r.RefusedAt.UTC(),
		r.Contract, r.Version, string(r.Reason), r.Rule, hide(r.Detail)}
}

// place is how people name the record.
func (e refusedEntry) place() string {
	return fmt.Sprintf("%s/%d@%d", e.Topic, e.Partition, e.Position)
}

// refusedRecord is an entry with its content, in the forms of jsonBytes.
type refusedRecord struct {
	refusedEntry
	TimestampMS *int64          `json:"timestamp_ms"`
	Key         any             `json:"key"`
	Value       any             `json:"value"`
	Headers     []refusedHeader `json:"headers"`
}

type refusedHeader struct {
	Name  any `json:"name"`
	Value any `json:"value"`
}

// record is valid as long as r is.
func (k refusedStore) record(r *sdk.RefusedRecord) refusedRecord {
	out := refusedRecord{refusedEntry: k.entry(r), Key: jsonBytes(r.Record.Key), Value: jsonBytes(r.Record.Value), Headers: []refusedHeader{}}
	if r.Record.TimestampKind != frame.TimestampNone {
		out.TimestampMS = &r.Record.TimestampMS
	}
	for _, h := range r.Record.Headers {
		out.Headers = append(out.Headers, refusedHeader{jsonBytes([]byte(h.Name)), jsonBytes(h.Value)})
	}
	return out
}

// jsonBytes is null, a string, or {"base64": ...} for what is not UTF-8.
func jsonBytes(b []byte) any {
	switch {
	case b == nil:
		return nil
	case utf8.Valid(b):
		return string(b)
	}
	return map[string][]byte{"base64": b}
}
