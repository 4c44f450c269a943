package main

import (
	"testing"

	"google.golang.org/protobuf/encoding/prototext"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/descriptorpb"

	"github.com/twg-io/twg/plugins/zerobus/encode"
	pb "github.com/twg-io/twg/plugins/zerobus/zerobuspb"
	"github.com/twg-io/twg/sdk/table"
)

// number and nested write a field by hand, for values and lengths below 128.
func number(field, v byte) string { return string([]byte{field << 3, v}) }
func nested(field byte, body string) string {
	return string([]byte{field<<3 | 2, byte(len(body))}) + body
}

func parse[M proto.Message](m M, text string) M { return must(m, prototext.Unmarshal([]byte(text), m)) }

func TestGoldenMessages(t *testing.T) {
	two := nested(1, "a") + nested(1, "b")
	for m, cases := range map[proto.Message]map[string]string{
		&pb.EphemeralStreamRequest{}: {
			`create_stream{table_name:"t" descriptor_proto:"d" record_type:PROTO}`:    nested(1, nested(1, "t")+nested(3, "d")+number(4, 1)),
			`create_stream{record_type:AVRO avro_schema_json:"s"}`:                    nested(1, number(4, 4)+nested(5, "s")),
			`ingest_record{offset_id:0 proto_encoded_record:"r"}`:                     nested(2, number(1, 0)+nested(2, "r")),
			`ingest_record{json_record:"r"}`:                                          nested(2, nested(3, "r")),
			`ingest_record{avro_encoded_record:"r"}`:                                  nested(2, nested(4, "r")),
			`ingest_record_batch{offset_id:7 proto_encoded_batch{records:["a","b"]}}`: nested(3, number(1, 7)+nested(2, two)),
			`ingest_record_batch{json_batch{records:["a","b"]}}`:                      nested(3, nested(3, two)),
			`ingest_record_batch{avro_batch{records:["a","b"]}}`:                      nested(3, nested(4, two)),
		},
		&pb.EphemeralStreamResponse{}: {
			`create_stream_response{stream_id:"i"}`:                 nested(1, nested(1, "i")),
			`ingest_record_response{durability_ack_up_to_offset:0}`: nested(2, number(1, 0)),
			`close_stream_signal{duration{seconds:5}}`:              nested(3, nested(1, number(1, 5))),
		},
		&pb.PersistentStreamRequest{}: {
			`create_stream{create_stream{record_type:JSON}}`:        nested(1, nested(1, number(4, 2))),
			`resume_stream{stream_id:"i"}`:                          nested(2, nested(1, "i")),
			`resume_stream{descriptor_proto:"d" record_type:PROTO}`: nested(2, nested(2, "d")+number(3, 1)),
			`ingest_record{}`:       nested(3, ""),
			`ingest_record_batch{}`: nested(4, ""),
		},
		&pb.PersistentStreamResponse{}: {
			`create_stream_response{}`:                        nested(1, ""),
			`resume_stream_response{last_committed_offset:9}`: nested(2, number(1, 9)),
			`ingest_record_response{}`:                        nested(3, ""),
			`close_stream_signal{}`:                           nested(4, ""),
		},
		&pb.RetireStreamRequest{}: {`table_name:"t" stream_id:"i"`: nested(1, "t") + nested(2, "i")},
	} {
		for text, want := range cases {
			if got := must(proto.Marshal(parse(m, text))); string(got) != want {
				t.Errorf("%s is %x, want %x", text, got, want)
			}
		}
	}
}

func TestGoldenRow(t *testing.T) {
	w := &world{}
	w.setContract("name string", "id int64")
	layout := must(encode.Typed(w.contracts[0]).Bind(ordersTable(plainColumns).Columns, encode.Proto))
	const optional, required, int64Type, stringType = 1, 2, 3, 9
	want := nested(1, "Row") + nested(2, nested(1, "id")+number(3, 1)+number(4, required)+number(5, int64Type)) +
		nested(2, nested(1, "name")+number(3, 2)+number(4, optional)+number(5, stringType))
	if got := must(layout.Descriptor()); string(got) != want {
		t.Errorf("the descriptor is %x, want %x", got, want)
	}
	b := w.typedBatch([]any{"", 0})
	if got := must(new(encode.Encoder).Typed(layout, b, must(table.Open(w.contracts, b))[0], 0)); string(got) != nested(2, "")+number(1, 0) {
		t.Errorf("a row of zeros is %x", got)
	}
}

func TestGoldenStructsHaveFullNamesAndTheTablesOrder(t *testing.T) {
	w := &world{}
	w.setContract("lines list(struct(b struct(c string), a int32))")
	layout := must(encode.Typed(w.contracts[0]).Bind(ordersTable("lines ARRAY<STRUCT<a: INT, b: STRUCT<c: STRING>>>").Columns, encode.Proto))
	want := parse(&descriptorpb.DescriptorProto{}, `name:"Row"
		field{name:"lines" number:1 label:LABEL_REPEATED type:TYPE_MESSAGE type_name:".Row.RowStruct1"}
		nested_type{name:"RowStruct1"
			field{name:"a" number:1 label:LABEL_OPTIONAL type:TYPE_INT32}
			field{name:"b" number:2 label:LABEL_OPTIONAL type:TYPE_MESSAGE type_name:".Row.RowStruct1.RowStruct1Struct2"}
			nested_type{name:"RowStruct1Struct2" field{name:"c" number:1 label:LABEL_OPTIONAL type:TYPE_STRING}}}`)
	got := &descriptorpb.DescriptorProto{}
	if err := proto.Unmarshal(must(layout.Descriptor()), got); err != nil || !proto.Equal(got, want) {
		t.Errorf("got %v and the error %v, want %v", got, err, want)
	}
}
