// Package registry reads schemas from a registry with Confluent's API.
package registry

import (
	"cmp"
	"context"
	"fmt"
	"net/http"

	"github.com/twmb/franz-go/pkg/sr"

	"github.com/twg-io/twg/host/contract/spec"
)

const (
	// maxBytes bounds one answer, and one schema with all that it refers to.
	maxBytes      = 16 << 20
	maxReferences = 1000
	latest        = -1
)

// Schema is a registered schema with all that it refers to.
type Schema struct {
	// ID and Version are set if the schema was asked for by subject.
	ID, Version int
	Format      spec.Format
	Text        string
	References  []*Reference
}

var formats = map[sr.SchemaType]spec.Format{sr.TypeAvro: spec.Avro, sr.TypeProtobuf: spec.Protobuf, sr.TypeJSON: spec.JSON}

// Client may be used by any goroutine. Its errors contain no credentials.
type Client struct {
	name    string
	api     *sr.Client
	secrets []string
}

// New checks the settings and reads the certificates. It connects to nothing.
// Requests go through via, or through the network if that is nil.
func New(r spec.Registry, via http.RoundTripper) (*Client, error) {
	r, err := splitCredentials(r)
	if err == nil && via == nil {
		via, err = network(r)
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", title(r), err)
	}
	client := &http.Client{Transport: patient{retrying{via}}, CheckRedirect: sameOrigin}
	options := []sr.ClientOpt{sr.URLs(r.URL), sr.HTTPClient(client), sr.UserAgent("twg"), sr.BearerToken(r.Token)}
	if r.Username != "" {
		options = append(options, sr.BasicAuth(r.Username, r.Password))
	}
	api, err := sr.NewClient(options...)
	return &Client{name: title(r), api: api, secrets: secrets(r)}, err
}

func (c *Client) String() string { return c.name }

func title(r spec.Registry) string {
	if r.Name == "" {
		return "registry"
	}
	return fmt.Sprintf("registry %q", r.Name)
}

// BySubject returns a version of a subject, also a soft-deleted one, or the latest for zero.
func (c *Client) BySubject(ctx context.Context, subject string, version int) (*Schema, error) {
	var s *Schema
	if version != 0 {
		ctx = sr.WithParams(ctx, sr.ShowDeleted)
	}
	found, err := c.api.SchemaByVersion(ctx, subject, cmp.Or(version, latest))
	if err == nil {
		s, err = c.complete(ctx, found)
	}
	what := fmt.Sprintf("subject %q", subject)
	if version != 0 {
		what = fmt.Sprintf("version %d of %s", version, what)
	}
	return s, c.explain(what, err)
}

func (c *Client) complete(ctx context.Context, found sr.SubjectSchema) (*Schema, error) {
	w := referenceWalk{api: c.api, seen: map[sr.SchemaReference]*Reference{}}
	// Old records outlive the soft deletion of what their schema refers to.
	refs, err := w.follow(sr.WithParams(ctx, sr.ShowDeleted), "", found.Schema)
	if err != nil {
		return nil, err
	}
	return &Schema{ID: found.ID, Version: found.Version, Format: formats[found.Type], Text: found.Schema.Schema, References: refs}, nil
}
