package pipeline

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/twg-io/twg/sdk"
)

// haltRecord halts because of one record. why ends with a remedy and "or".
func (p *Pipeline) haltRecord(s sdk.Stream, position int64, why string) {
	p.halt(fmt.Errorf("pipeline %q halts at position %d of %s: %s %s", p.cfg.Name, position, s, why, p.wayPast(s, position)))
}

func (p *Pipeline) wayPast(s sdk.Stream, position int64) string {
	if p.comesOnce() {
		return "just start twg again. Either way this record is lost: the source cannot deliver it twice"
	}
	args := []string{"skip", fmt.Sprintf("--stream=%s/%d", s.Topic, s.Partition), fmt.Sprintf("--position=%d", position)}
	if s.Incarnation != "" {
		args = append(args, "--incarnation="+s.Incarnation)
	}
	return "skip the record. Nothing at or after it was committed. To save it to a file and go on without it, run: " + p.cfg.Command(args...)
}

var plainWord = regexp.MustCompile(`^[\w@%+=:,./-]+$`)

// Command is a twg command about this pipeline that can be pasted into a shell.
func (c *Config) Command(args ...string) string {
	words := slices.Concat([]string{"twg"}, args, c.CommandArgs)
	for i, w := range words {
		if !plainWord.MatchString(w) {
			words[i] = "'" + strings.ReplaceAll(w, "'", `'\''`) + "'"
		}
	}
	return strings.Join(words, " ")
}
