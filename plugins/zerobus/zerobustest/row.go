package zerobustest

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"errors"
	"unicode/utf8"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protodesc"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/descriptorpb"
	"google.golang.org/protobuf/types/dynamicpb"
)

// Row is a record in the service's JSON form, however it came. Numbers are json.Number.
type Row map[string]any

// String is the row as JSON, with its members sorted.
func (r Row) String() string {
	text, _ := json.Marshal(r) // it holds only what JSON can
	return string(text)
}

// nonFinite is a float that JSON has no number for.
type nonFinite string

// decoder reads JSON if it has no message. It shares no code with the sink's encoder.
type decoder struct {
	message protoreflect.MessageDescriptor
}

func newDecoder(descriptor []byte) (decoder, error) {
	m := &descriptorpb.DescriptorProto{}
	if err := proto.Unmarshal(descriptor, m); err != nil || len(descriptor) == 0 {
		return decoder{}, err
	}
	normalize(m)
	file, err := protodesc.NewFile(&descriptorpb.FileDescriptorProto{Name: new("row.proto"), MessageType: []*descriptorpb.DescriptorProto{m}}, nil)
	if err != nil {
		return decoder{}, err
	}
	return decoder{file.Messages().Get(0)}, nil
}

func (d decoder) rows(records [][]byte) (rows []Row, err error) {
	rows = make([]Row, len(records))
	for i := 0; err == nil && i < len(records); i++ {
		rows[i], err = d.row(records[i])
	}
	return rows, err
}

func (d decoder) row(record []byte) (row Row, _ error) {
	if d.message != nil {
		m := dynamicpb.NewMessage(d.message)
		err := proto.Unmarshal(record, m)
		return fromMessage(m), err
	}
	in := json.NewDecoder(bytes.NewReader(record))
	if in.UseNumber(); !utf8.Valid(record) || !json.Valid(record) || in.Decode(&row) != nil || row == nil {
		return nil, errors.New("it is not a JSON object")
	}
	return row, nil
}

func fromMessage(m protoreflect.Message) object {
	out := object{}
	for f, v := range m.Range {
		out[string(f.Name())] = fromProto(v)
	}
	if len(m.GetUnknown()) > 0 {
		out["(undeclared field)"] = true
	}
	return out
}

func fromProto(value protoreflect.Value) any {
	switch v := value.Interface().(type) {
	case protoreflect.Message:
		return fromMessage(v)
	case protoreflect.List:
		items := make([]any, v.Len())
		for i := range items {
			items[i] = fromProto(v.Get(i))
		}
		return items
	case protoreflect.Map:
		entries := object{}
		for key, item := range v.Range {
			entries[key.String()] = fromProto(item)
		}
		return entries
	case []byte:
		return base64.StdEncoding.EncodeToString(v)
	case string, bool:
		return v
	}
	if text := value.String(); json.Valid([]byte(text)) {
		return json.Number(text)
	}
	return nonFinite(value.String())
}
