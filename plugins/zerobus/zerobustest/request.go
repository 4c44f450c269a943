package zerobustest

import (
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"github.com/twg-io/twg/plugins/zerobus/zerobuspb"
)

// request is a message from the client of either kind of stream.
type request interface {
	proto.Message
	GetIngestRecord() *zerobuspb.IngestRecordRequest
	GetIngestRecordBatch() *zerobuspb.IngestRecordBatchRequest
}

// unpack returns the records of a request that has the offset and type that are due.
func unpack(r request, due int64, t zerobuspb.RecordType) ([][]byte, error) {
	if size := proto.Size(r); size > zerobuspb.MaxMessageBytes {
		return nil, status.Errorf(codes.OutOfRange, "a message of %d bytes is too large", size)
	}
	offset, records := contents(r)
	if offset == nil || *offset != due {
		return nil, invalid("offset %d is due", due)
	}
	if len(records[t]) == 0 {
		return nil, invalid("the message has no %s record", t)
	}
	return records[t], nil
}

func contents(r request) (offset *int64, _ map[zerobuspb.RecordType][][]byte) {
	var encoded, texts [][]byte
	switch one := r.GetIngestRecord(); record := one.GetRecord().(type) {
	case *zerobuspb.IngestRecordRequest_ProtoEncodedRecord:
		offset, encoded = one.OffsetId, [][]byte{record.ProtoEncodedRecord}
	case *zerobuspb.IngestRecordRequest_JsonRecord:
		offset, texts = one.OffsetId, [][]byte{[]byte(record.JsonRecord)}
	}
	if batch := r.GetIngestRecordBatch(); batch != nil {
		offset, encoded = batch.OffsetId, batch.GetProtoEncodedBatch().GetRecords()
		for _, text := range batch.GetJsonBatch().GetRecords() {
			texts = append(texts, []byte(text))
		}
	}
	return offset, map[zerobuspb.RecordType][][]byte{zerobuspb.RecordType_PROTO: encoded, zerobuspb.RecordType_JSON: texts}
}
