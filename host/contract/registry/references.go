package registry

import (
	"context"
	"errors"
	"fmt"
	"regexp"

	"github.com/twmb/franz-go/pkg/sr"
)

// Reference is a schema under the name by which another one imports it.
type Reference struct {
	Name, Subject, Text string
	Version             int
	References          []*Reference
	key                 string
}

// contextPrefix matches the start of a subject that names its context.
var contextPrefix = regexp.MustCompile(`^:\.[^:]*:`)

// referenceWalk fetches each reference once.
type referenceWalk struct {
	api   *sr.Client
	seen  map[sr.SchemaReference]*Reference
	bytes int
}

// follow fetches what the schema of a subject refers to, by default from that subject's context.
func (w *referenceWalk) follow(ctx context.Context, subject string, s sr.Schema) (found []*Reference, _ error) {
	if err := w.admit(s); err != nil {
		return nil, err
	}
	for _, ref := range s.References {
		if !contextPrefix.MatchString(ref.Subject) {
			ref.Subject = contextPrefix.FindString(subject) + ref.Subject
		}
		if err := w.fetch(ctx, ref); err != nil {
			return nil, fmt.Errorf("reference %q: %w", ref.Name, err)
		}
		found = append(found, w.seen[ref])
	}
	return found, nil
}

func (w *referenceWalk) admit(s sr.Schema) error {
	if s.Schema == "" {
		return errors.New("the answer holds no schema")
	}
	if w.bytes += len(s.Schema); w.bytes > maxBytes || len(w.seen) > maxReferences {
		return fmt.Errorf("the schema has more than %d references or %d MiB", maxReferences, maxBytes>>20)
	}
	return nil
}

func (w *referenceWalk) fetch(ctx context.Context, ref sr.SchemaReference) error {
	if w.seen[ref] != nil {
		return nil
	}
	s, err := w.api.SchemaByVersion(ctx, ref.Subject, ref.Version)
	if err != nil {
		return err
	}
	r := &Reference{Name: ref.Name, Subject: ref.Subject, Text: s.Schema.Schema, Version: s.Version, key: keyOf(ref, s.Schema)}
	w.seen[ref] = r
	r.References, err = w.follow(ctx, ref.Subject, s.Schema)
	return err
}
