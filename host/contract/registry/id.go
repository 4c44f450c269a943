package registry

import (
	"context"
	"fmt"
	"strconv"

	"github.com/twmb/franz-go/pkg/sr"
)

// ID is how a record names its schema: by a GUID, or else by a number.
type ID struct {
	Number int
	GUID   [16]byte
}

// IsNumber is false for a GUID.
func (id ID) IsNumber() bool { return id.GUID == [16]byte{} }

func (id ID) String() string {
	if id.IsNumber() {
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
	}
	return s, c.explain("schema "+id.String(), err)
}

func (c *Client) find(ctx context.Context, id ID) (sr.Schema, error) {
	if id.IsNumber() {
		return c.api.SchemaByID(ctx, id.Number)
	}
	found, err := c.api.SchemaByGUID(ctx, id.String())
	return found.Schema, err
}
