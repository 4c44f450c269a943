package source

import (
	"encoding/binary"
	"hash/crc32"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/twg-io/twg/sdk"
)

func TestOldMessagesAreNoDamage(t *testing.T) {
	t.Parallel()
	var old []byte
	for offset := range int64(7) {
		raw := (&kmsg.MessageV1{Offset: offset, Magic: 1, MessageSize: 22}).AppendTo(nil)
		binary.BigEndian.PutUint32(raw[12:], crc32.ChecksumIEEE(raw[16:]))
		old = append(old, raw...)
	}
	b := filled(t)
	answerFetches(b, 0, -1, func(resp *kmsg.FetchResponse) error {
		resp.Topics[0].Partitions[0].RecordBatches = old
		return nil
	})
	err := newHost(t).open(b.settings("g", "t")).untilFailure(sdk.KindFatal, "--start=7 ")
	if text := err.Error(); strings.Contains(text, "damaged") || !strings.Contains(text, "message.format.version") {
		t.Error(err)
	}
}
