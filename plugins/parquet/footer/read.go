package footer

import (
	"fmt"
	"io"

	"github.com/parquet-go/parquet-go/format"
)

// Read reads the footer of a file of size bytes. An error says what is wrong
// with the file, not which file it is.
func Read(r io.ReaderAt, size int64) (*Footer, error) {
	meta, body, err := Metadata(r, size)
	if err != nil {
		return nil, err
	}
	get := keysOf(meta)
	f, err := decode(get)
	if err != nil {
		return nil, err
	}
	if v, _ := get(keyBodyBytes); v != fmt.Sprintf("%016d", body) {
		return nil, fmt.Errorf("%s is %q and the file has %d bytes before its footer: it is damaged", keyBodyBytes, v, body)
	}
	f.Rows = meta.NumRows
	for _, group := range meta.RowGroups {
		f.Bytes += group.TotalByteSize
	}
	return f, nil
}

// ReadID is Read for the CommitID alone. The rest is costly with many streams.
func ReadID(r io.ReaderAt, size int64) (*Footer, error) {
	meta, _, err := Metadata(r, size)
	if err != nil {
		return nil, err
	}
	keys := reader{get: keysOf(meta)}
	f := &Footer{CommitID: keys.hex16(keyCommit, keys.text(keyCommit))}
	return f, keys.err
}

func keysOf(meta *format.FileMetaData) func(string) (string, bool) {
	values := map[string]string{}
	for _, kv := range meta.KeyValueMetadata {
		values[kv.Key] = kv.Value
	}
	return func(key string) (string, bool) { v, ok := values[key]; return v, ok }
}
