package footer

import (
	"encoding/binary"
	"fmt"
	"io"

	"github.com/parquet-go/parquet-go/encoding/thrift"
	"github.com/parquet-go/parquet-go/format"
)

// Metadata returns a file's verified Parquet metadata and the size of the body
// before it.
func Metadata(r io.ReaderAt, size int64) (meta *format.FileMetaData, body int64, err error) {
	foot, err := readRaw(r, size)
	if err != nil {
		return nil, 0, err
	}
	if err := verify(foot); err != nil {
		return nil, 0, err
	}
	meta, err = decodeMetadata(foot)
	return meta, size - int64(len(foot)), err
}

// Reseal encodes what Metadata returned, perhaps changed, as a new end for the
// same body.
func Reseal(meta *format.FileMetaData) ([]byte, error) {
	foot, err := encodeMetadata(meta)
	if err != nil {
		return nil, err
	}
	if err := fill(foot, keyFooterCRC, zeros8); err != nil {
		return nil, err
	}
	return foot, fill(foot, keyFooterCRC, fmt.Sprintf("%08x", Sum(0, foot)))
}

func decodeMetadata(foot []byte) (*format.FileMetaData, error) {
	var meta format.FileMetaData
	if err := thrift.Unmarshal(new(thrift.CompactProtocol), foot[:len(foot)-trailer], &meta); err != nil {
		return nil, fmt.Errorf("its footer cannot be decoded: %w", err)
	}
	return &meta, nil
}

func encodeMetadata(meta *format.FileMetaData) ([]byte, error) {
	foot, err := thrift.Marshal(new(thrift.CompactProtocol), meta)
	if err != nil {
		return nil, fmt.Errorf("encode footer: %w", err)
	}
	return append(binary.LittleEndian.AppendUint32(foot, uint32(len(foot))), "PAR1"...), nil
}
