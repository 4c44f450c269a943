package registry

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strconv"

	"github.com/twmb/franz-go/pkg/sr"
)

// ID is how a record names its schema: by a GUID, or else by a number.
type ID struct {
	Number int
	GUID   [16]byte
}

func (id ID) isNumber() bool { return id.GUID == [16]byte{} }

func (id ID) String() string {
	if id.isNumber() {
		return strconv.Itoa(id.Number)
	}
	g := id.GUID
	return fmt.Sprintf("%x-%x-%x-%x-%x", g[:4], g[4:6], g[6:8], g[8:10], g[10:])
}

// ByID returns the schema that a record names.
func (c *Client) ByID(ctx context.Context, id ID) (*Schema, error) {
	var s *Schema
	found, err := c.find(ctx, id)
	if err == nil {
		s, err = c.complete(ctx, sr.SubjectSchema{Schema: found})
	} else if !id.isNumber() && c.lacksRoute(ctx, err) {
		return nil, fmt.Errorf("%s: schema %s: %w (this registry does not look up GUIDs)", c.name, id, ErrNotFound)
	}
	return s, c.explain("schema "+id.String(), err)
}

func (c *Client) find(ctx context.Context, id ID) (sr.Schema, error) {
	if id.isNumber() {
		return c.api.SchemaByID(ctx, id.Number)
	}
	found, err := c.api.SchemaByGUID(ctx, id.String())
	return found.Schema, err
}

// lacksRoute tells an older registry's 404 from that of a proxy without a backend,
// by asking something that every registry answers.
func (c *Client) lacksRoute(ctx context.Context, err error) bool {
	answer, ok := errors.AsType[*sr.ResponseError](err)
	if !ok || answer.StatusCode != http.StatusNotFound || errors.Is(c.explain("", err), ErrNotFound) {
		return false
	}
	_, err = c.api.SchemaByID(ctx, 1)
	return err == nil || errors.Is(c.explain("", err), ErrNotFound)
}
