package main

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"math"
	"strconv"
	"time"

	"github.com/go-json-experiment/json/jsontext"
	"github.com/twmb/franz-go/pkg/kgo"
)

// pgEpoch is the year 2000, in microseconds since 1970.
const pgEpoch = 946684800e6

// orderRows encodes JSON orders as rows of binary COPY.
type orderRows struct {
	*copyRows
	input   bytes.Buffer
	decoder jsontext.Decoder
}

func (o *orderRows) append(b []byte, r *kgo.Record) []byte {
	b, err := o.appendFields(binary.BigEndian.AppendUint16(b, uint16(len(orderColumns))), r.Value)
	if err != nil {
		panic(fmt.Sprintf("partition %d, offset %d is no order of the bench: %v", r.Partition, r.Offset, err))
	}
	return o.appendOrigin(appendPart(b, nil), r)
}

func (o *orderRows) appendFields(b, value []byte) ([]byte, error) {
	o.input = *bytes.NewBuffer(value)
	o.decoder.Reset(&o.input, jsontext.AllowDuplicateNames(true))
	_, err := o.decoder.ReadToken()
	for i := 0; i < orderFields && err == nil; i++ {
		b, err = o.appendField(b, orderColumns[i].kind)
	}
	return b, err
}

func (o *orderRows) appendField(b []byte, kind string) ([]byte, error) {
	if err := o.decoder.SkipValue(); err != nil { // the name
		return b, err
	}
	v, err := o.decoder.ReadValue()
	if err != nil {
		return b, err
	}
	return appendValue(b, kind, v)
}

func appendValue(b []byte, kind string, v []byte) ([]byte, error) {
	switch kind {
	case "bigint":
		n, err := strconv.ParseInt(string(v), 10, 64)
		return appendWord(b, uint64(n)), err
	case "float8":
		f, err := strconv.ParseFloat(string(v), 64)
		return appendWord(b, math.Float64bits(f)), err
	case "boolean":
		if v[0] == 't' {
			return appendPart(b, []byte{1}), nil
		}
		return appendPart(b, []byte{0}), nil
	case "timestamptz":
		var t time.Time
		err := t.UnmarshalJSON(v)
		return appendWord(b, uint64(t.UnixMicro()-pgEpoch)), err
	}
	if bytes.IndexByte(v, '\\') < 0 {
		return appendPart(b, v[1:len(v)-1]), nil
	}
	text, err := jsontext.AppendUnquote(nil, v)
	return appendPart(b, text), err
}

func appendWord(b []byte, w uint64) []byte {
	return binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint32(b, 8), w)
}
