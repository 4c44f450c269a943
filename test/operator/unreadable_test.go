//go:build services

package operator

import (
	"regexp"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"
)

func TestTheSuggestedResetPassesOnlyTheUnreadableBatch(t *testing.T) {
	t.Parallel()
	for name, addBad := range map[string]func(*world){
		"too large": func(w *world) { w.source.add(strings.Repeat("x", 2<<20)) },
		"corrupt":   addCorruptBatch,
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, from(topicWith("max_batch_bytes = \"1MiB\"\nrevoke_timeout = \"55s\""), lake))
			w.source.add("a", "b")
			addBad(w)
			said := w.sh(catchUp, 1, "twg reset")
			w.want("a b")
			w.source.add("c")
			w.sh(regexp.MustCompile(`twg reset \S+ \S+`).FindString(said)+" --yes p.hcl", 0)
			w.sh(catchUp, 0)
			w.want("a b c")
		})
	}
}

// addCorruptBatch has the broker serve offsets 2 to 4 with a wrong checksum, behind
// the good batches.
func addCorruptBatch(w *world) {
	fetch := kmsg.NewPtrFetchRequest()
	partition := kmsg.NewFetchRequestTopicPartition()
	partition.PartitionMaxBytes = 1 << 20
	id := w.source.broker.TopicInfo("orders").TopicID
	fetch.Topics = []kmsg.FetchRequestTopic{{Topic: "orders", TopicID: id, Partitions: []kmsg.FetchRequestTopicPartition{partition}}}
	good, err := fetch.RequestWith(w.t.Context(), w.source.client.SeedBrokers()[0])
	w.must(err)
	w.source.add("x", "y", "z")
	served := good.Topics[0].Partitions[0]
	served.HighWatermark, served.LastStableOffset = 5, 5
	served.RecordBatches = (&kmsg.RecordBatch{FirstOffset: 2, Length: 49, Magic: 2, LastOffsetDelta: 2, NumRecords: 3}).AppendTo(served.RecordBatches)
	w.source.broker.ControlKey(int16(kmsg.Fetch), func(r kmsg.Request) (kmsg.Response, error, bool) {
		w.source.broker.KeepControl()
		for _, p := range r.(*kmsg.FetchRequest).Topics[0].Partitions {
			if p.Partition == 0 && p.FetchOffset < 5 {
				resp := r.ResponseKind().(*kmsg.FetchResponse)
				resp.Topics = []kmsg.FetchResponseTopic{{TopicID: id, Partitions: []kmsg.FetchResponseTopicPartition{served}}}
				return resp, nil, true
			}
		}
		return nil, nil, false
	})
}
