package main

import (
	"regexp"
	"strconv"
	"strings"

	"github.com/twg-io/twg/host/contract/preview"
	"github.com/twg-io/twg/sdk"
)

// streamPattern makes a filter of streams. The pattern is held against the
// topic and against topic/partition; a topic may hold slashes, so * stands for
// them too. A topic may be spelled as twg prints it. Empty: all streams.
func streamPattern(pattern string) func(sdk.Stream) bool {
	if pattern == "" {
		return func(sdk.Stream) bool { return true }
	}
	expr := regexp.QuoteMeta(pattern)
	expr = strings.NewReplacer(`\*`, ".*", `\?`, ".").Replace(expr)
	re := regexp.MustCompile("(?s)^(?:" + expr + ")$")
	matches := func(topic string, partition int32) bool {
		return re.MatchString(topic) || re.MatchString(topic+"/"+strconv.Itoa(int(partition)))
	}
	return func(s sdk.Stream) bool {
		return matches(s.Topic, s.Partition) || matches(preview.Printable(s.Topic), s.Partition)
	}
}
