package pipeline

import (
	"fmt"
	"strings"
	"testing"

	"github.com/twg-io/twg/sdk"
)

func TestATopicThatWasGivenUpStillFailsTheRun(t *testing.T) {
	there, absent := sdk.Topic{Name: "t", Presence: sdk.TopicThere}, sdk.Topic{Name: "t", Presence: sdk.TopicAbsent}
	for name, c := range map[string]struct {
		reports  [][]sdk.Topic
		mentions int
	}{
		"denied":                 {[][]sdk.Topic{{there}, {absent}, {absent}}, 1},
		"given up":               {[][]sdk.Topic{{there}, {absent}, {}}, 1},
		"allowed again":          {[][]sdk.Topic{{there}, {absent}, {}, {there}}, 0},
		"deleted":                {[][]sdk.Topic{{there}, {}}, 0},
		"a pattern that matches": {[][]sdk.Topic{{absent}, {}}, 0},
		"was there in part":      {[][]sdk.Topic{{there}, {there, absent}, {}}, 0},
	} {
		var all topics
		for _, report := range c.reports {
			all.update(report)
		}
		if err := all.absent(); strings.Count(fmt.Sprint(err), `"t"`) != c.mentions {
			t.Errorf("%s: %v", name, err)
		}
	}
}
