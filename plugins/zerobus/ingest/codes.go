package ingest

import (
	"errors"
	"fmt"
	"io"
	"strings"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/twg-io/twg/plugins/zerobus/workspace"
	"github.com/twg-io/twg/sdk"
)

// final has advice for each code that repeating does not help against.
var final = map[codes.Code]string{
	codes.InvalidArgument:  "check that this is a managed Delta table that Zerobus supports",
	codes.NotFound:         "check the table's name, and that endpoint belongs to its workspace",
	codes.Unimplemented:    "check endpoint, and that the workspace has Zerobus Ingest",
	codes.OutOfRange:       "the table's description is too large for the service",
	codes.Unauthenticated:  "check that endpoint and workspace_url belong to one workspace",
	codes.PermissionDenied: workspace.GrantAdvice,
}

func deniesAccess(err error) bool {
	return status.Code(err) == codes.Unauthenticated || status.Code(err) == codes.PermissionDenied
}

func (c *call) whileOpening(err error) error {
	if advice, ok := final[status.Code(err)]; ok {
		return sdk.Errorf(sdk.KindFatal, "", "%w; %s", c.readable(err), advice)
	}
	return c.readable(err)
}

func (c *call) whileWriting(err error) error {
	switch code := status.Code(err); {
	case code == codes.InvalidArgument || code == codes.OutOfRange:
		return fmt.Errorf("%w: %w", ErrRefused, c.readable(err))
	case deniesAccess(err): // the token may have expired; the next connection will tell
		c.to.Token.Forget()
		return fmt.Errorf("%w: %w; %s", errDenied, c.readable(err), final[code])
	}
	return c.whileOpening(err)
}

// readable bounds and quotes the server's text, and keeps the token out of it.
func (c *call) readable(err error) error {
	if err == io.EOF {
		return errors.New("the service ended the stream")
	}
	if s, ok := status.FromError(err); ok {
		return fmt.Errorf("%s: %.500q", s.Code(), strings.ReplaceAll(s.Message(), c.token, "(token)"))
	}
	return err
}
