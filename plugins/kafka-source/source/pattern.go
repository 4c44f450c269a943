package source

import (
	"maps"
	"regexp"
	"slices"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/twg-io/twg/sdk"
)

// pattern is topic_pattern for whole names, as in Kafka's own client; nil if
// the topics are named.
func (s *Settings) pattern() *regexp.Regexp {
	if s.TopicPattern == "" {
		return nil
	}
	re, _ := wholeName(s.TopicPattern) // checked at Configure
	return re
}

func wholeName(pattern string) (*regexp.Regexp, error) {
	if _, err := regexp.Compile(pattern); err != nil {
		return nil, err
	}
	return regexp.Compile("^(?:" + pattern + ")$")
}

func (s *Settings) checkPattern() (d sdk.Diagnostics) {
	_, err := wholeName(s.TopicPattern)
	switch {
	case s.TopicPattern == "" && len(s.Topics) == 0:
		d.Errorf("topics", "No topic to read", "Set topics, or topic_pattern.")
	case s.TopicPattern != "" && len(s.Topics) > 0:
		d.Errorf("topic_pattern", "Both topics and a pattern", `Remove one of them. A pattern can name topics too: "orders|events-.*".`)
	case err != nil:
		d.Errorf("topic_pattern", "Not a regular expression", `Write one that matches whole names, like "events-.*": `+err.Error()+".")
	}
	return d
}

// subscription tells the group which topics this member reads.
func (s *Settings) subscription() []kgo.Opt {
	if s.TopicPattern == "" {
		return []kgo.Opt{kgo.ConsumeTopics(s.Topics...)}
	}
	// An exclusion, here of nothing, makes the client match by itself with either
	// group protocol. The brokers would include their internal topics.
	return []kgo.Opt{kgo.ConsumeTopics(s.pattern().String()), kgo.ConsumeRegex(), kgo.ConsumeExcludeTopics("^$")}
}

// topicNames are the topics to read: those named, or those that match now.
func (r *reader) topicNames(now map[string]topicInfo, missing map[string]error) []string {
	if r.set.TopicPattern == "" {
		return r.set.Topics
	}
	names := slices.AppendSeq(slices.Collect(maps.Keys(now)), maps.Keys(missing))
	slices.Sort(names)
	return slices.Compact(names)
}

func (s *Settings) noMatch() sdk.Topic {
	return sdk.Topic{Name: s.TopicPattern, Presence: sdk.TopicAbsent,
		Reason: "no topic that the user may see matches it; create one, or correct topic_pattern, a regular expression for the whole name"}
}
