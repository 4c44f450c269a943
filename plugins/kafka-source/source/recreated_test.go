package source

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"

	"github.com/twg-io/twg/sdk"
)

// The member owns no partition meanwhile: the group has revoked them, or given them to others.
func TestLatestSkipsNothingOfATopicThatCameLater(t *testing.T) {
	type look struct {
		id  byte // 0: the brokers have no ids
		err error
	}
	const parts = 4
	absent, denied := look{err: kerr.UnknownTopicOrPartition}, look{err: kerr.TopicAuthorizationFailed}
	for name, c := range map[string]struct {
		looks []look
		want  int
	}{
		"there all along":           {[]look{{id: 1}, {id: 1}}, parts},
		"created anew":              {[]look{{id: 1}, {id: 2}}, 0},
		"created anew after a time": {[]look{{id: 1}, absent, {id: 2}}, 0},
		"back as itself":            {[]look{{id: 1}, absent, {id: 1}}, parts},
		"created while waited for":  {[]look{absent, {id: 1}}, 0},
		"forbidden at first":        {[]look{denied, {id: 1}}, parts},
		"given an id":               {[]look{{}, {id: 1}}, parts},
		"given an id, created anew": {[]look{{}, {id: 1}, {id: 2}}, 0},
		"without ids, there":        {[]look{{}, {}}, parts},
		"without ids, created anew": {[]look{{}, absent, {}}, 0},
	} {
		r := &reader{set: &Settings{Topics: []string{"t"}, Group: "g"}, table: newTable(), cluster: &cluster{}, others: newElsewhere(), events: newHost(t)}
		r.firstIDs = map[string][16]byte{}
		for _, l := range c.looks {
			r.cluster.topics = map[string]topicInfo{"t": {id: [16]byte{l.id}, leaders: map[int32]leader{0: {}}}}
			if l.err != nil {
				r.cluster.topics = nil
			}
			r.survey(map[string]error{"t": l.err})
		}
		if got := r.partsAtFirst(sdk.Stream{Topic: "t"}, nil, parts); got != c.want {
			t.Errorf("%s: start applies to %d partitions, want %d", name, got, c.want)
		}
	}
}
