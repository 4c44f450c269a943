package source

import (
	"context"
	"errors"
	"slices"

	"github.com/twg-io/twg/plugins/file-source/content"
	"github.com/twg-io/twg/sdk"
)

// An archive is a compressed rotation. It is read like a copy of its log.

// archiveAs is an archive as a stream of its own; nil if it has no first lines to go by.
func (s *scanner) archiveAs(log string, c rotation) *file {
	s.pulse.beat() // the first line of bzip2 or xz takes a whole block
	in, err := content.Open(c.path, log)
	if err != nil {
		return nil // the settings do not ask for this file, so it is no bad one
	}
	defer in.Close()
	size := in.StatedSize()
	incarnation, _ := s.layout.incarnationOf(in, log, true)
	if incarnation == "" || !in.Compressed() || in.Broken() {
		return nil
	}
	f := restOf(s.stream(log, incarnation), log, c, incarnation)
	if f.archived = &size; c.mtime.Before(f.since) {
		f.since = c.mtime // an old one that breaks off is not waited for
	}
	return f
}

// errDelivered: an archive holds nothing beyond what was delivered.
var errDelivered = errors.New("the archive was read to its end")

// continues makes sure that an archive holds what was delivered, from itself or from its log.
func continues(ctx context.Context, in *content.Reader, tn *turn) error {
	if in.EndsAt(tn.from, tn.witness.Seal) {
		return errDelivered
	}
	if uncut(in, tn) == nil || in.IsCopy(ctx, tn.witness) {
		return intact(ctx, in, tn)
	}
	if err := in.SeekTo(ctx, tn.witness.End); err != nil {
		return notReadable(tn.path, tn.from, err)
	}
	return errCut
}

// intact goes to an archive's checksum, which comes after the lines that damage has garbled.
func intact(ctx context.Context, in *content.Reader, tn *turn) error {
	if err := in.SeekTo(ctx, sdk.MaxPosition); errors.Is(err, content.ErrCorrupt) {
		return notReadable(tn.path, tn.from, err)
	}
	if in.Seal(tn.from) != 0 {
		return errDelivered
	}
	return nil
}

// finishDelivered has the sink remember where an archive ends, if it took expanding to learn that.
func (p *pass) finishDelivered(ctx context.Context, in *content.Reader, tn *turn) error {
	if in.Ended() && tn.from > 0 && p.limits.OnlyIncarnation == "" {
		if err := p.out.send(ctx); err != nil {
			return err
		}
	}
	return p.finish(ctx, tn)
}

func plainLabels(rotations []rotation) (labels []string) {
	for _, r := range rotations {
		if !content.Compressed(r.path) {
			labels = append(labels, r.label)
		}
	}
	return labels
}

// recentHeads are the first lines of the files that have lately had a name. An archive
// that begins otherwise was never read.
type recentHeads []sdk.Stream

// note reports whether any of them is new.
func (r *recentHeads) note(streams ...sdk.Stream) bool {
	had := len(*r)
	for _, s := range streams {
		if !r.has(s) {
			*r = append(*r, byHead(s))
		}
	}
	defer r.trim()
	return len(*r) > had
}

func (r *recentHeads) trim() { *r = slices.Delete(*r, 0, max(0, len(*r)-2*recentRotations)) }

func (r *recentHeads) has(s sdk.Stream) bool { return slices.Contains(*r, byHead(s)) }
