package pipeline

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/twg-io/twg/host/typed"
	"github.com/twg-io/twg/sdk"
)

// haltAtRecord halts because of one record. why must end with a remedy and "or".
func (e *env) haltAtRecord(s sdk.Stream, position int64, why string) {
	e.halt(fmt.Errorf("pipeline %q halts at position %d of %s: %s %s", e.cfg.Name, position, s, why, e.howToSkip(s, position)))
}

func (e *env) howToSkip(s sdk.Stream, position int64) string {
	if e.cfg.deliversOnce() {
		return "just start twg again. Either way this record is lost: the source cannot deliver it twice"
	}
	args := []string{"skip", fmt.Sprintf("--stream=%s/%d", s.Topic, s.Partition), fmt.Sprintf("--position=%d", position)}
	if s.Incarnation != "" {
		args = append(args, "--incarnation="+s.Incarnation)
	}
	return "skip the record. Nothing at or after it was committed. To save it to a file and go on without it, run: " + e.cfg.Command(args...)
}

// haltRejected halts because the gating sink rejects a record for good. It is
// stored nowhere else, so committing past it would lose it.
func (e *env) haltRejected(o *sdk.Outcome) {
	if len(o.Rejected) == 0 {
		e.haltAtRecord(o.Stream, o.From, "the sink refuses it: "+o.Reason+"; repair that, or")
		return
	}
	r := o.Rejected[0]
	e.haltAtRecord(o.Stream, r.Position, "the sink refuses it: "+r.Reason+"; repair that, or")
}

// haltForRefusals halts, and reports true, if a contract's refusals caused err.
func (e *env) haltForRefusals(err error) bool {
	if record, ok := errors.AsType[*typed.RecordError](err); ok {
		e.haltAtRecord(record.Stream, record.Position, record.Why+". This sink cannot keep refused records: mend the contract, or")
		return true
	}
	share, ok := errors.AsType[*typed.ShareError](err)
	if ok {
		e.halt(fmt.Errorf("pipeline %q halts: %w. Mend the contract, the producer or the table. To go on and keep such records as refused, run twg run with --accept-refused", e.cfg.Name, share))
	}
	return ok
}

// Command returns a twg command for this pipeline that can be pasted into a shell.
func (c *Config) Command(args ...string) string {
	words := slices.Concat([]string{"twg"}, args, c.CommandArgs)
	for i, w := range words {
		words[i] = sdk.ShellQuote(w)
	}
	return strings.Join(words, " ")
}
