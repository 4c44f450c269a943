package sinkkit

import (
	"slices"

	"github.com/twg-io/twg/sdk"
)

// Job is the parts of one batch that one worker writes.
type Job struct {
	Batch *sdk.Batch
	Parts []*Part

	rows, bytes int64
}

func newJob(parts []*Part, bytes int64) *Job {
	j := &Job{Batch: parts[0].Batch, Parts: parts, bytes: bytes}
	for _, p := range parts {
		for _, r := range p.Rows {
			j.rows += int64(r.To - r.From)
		}
	}
	return j
}

// Answer reports the outcome of every part. The jobs' rows must not be read after it.
func (w *Batcher) Answer(jobs []*Job, outcome func(*Part) sdk.Outcome) {
	for _, j := range jobs {
		outcomes := make([]sdk.Outcome, len(j.Parts))
		for i, p := range j.Parts {
			outcomes[i] = outcome(p)
		}
		w.Report(j.Batch.Seq, outcomes)
	}
}

// AnswerFenced answers the jobs that have a fenced part, and returns the others,
// which are still to be written. why is empty for a part that is not fenced.
func (w *Batcher) AnswerFenced(jobs []*Job, why func(*Part) string) (rest []*Job) {
	var fenced []*Job
	for _, j := range jobs {
		if slices.ContainsFunc(j.Parts, func(p *Part) bool { return why(p) != "" }) {
			fenced = append(fenced, j)
		} else {
			rest = append(rest, j)
		}
	}
	w.Answer(fenced, func(p *Part) sdk.Outcome {
		if reason := why(p); reason != "" {
			return p.Outcome(sdk.Fenced, reason)
		}
		return p.Outcome(sdk.Retryable, "another span of its transaction was fenced, and all of it was rolled back")
	})
	return rest
}
