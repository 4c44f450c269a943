package registry

import (
	"context"
	"errors"
	"io"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// slowly answers with a schema of 1 MiB at some bytes a second.
func slowly(rate int64) transport {
	return func(r *http.Request) (*http.Response, error) {
		body, w := io.Pipe()
		go func() { w.CloseWithError(trickle(r.Context(), w, rate)) }()
		return &http.Response{StatusCode: http.StatusOK, Body: body}, nil
	}
}

func trickle(ctx context.Context, to io.Writer, rate int64) (err error) {
	text := strings.NewReader(`{"schema":"` + strings.Repeat("x", 1<<20) + `"}`)
	for err == nil {
		select {
		case <-time.After(time.Second):
			_, err = io.CopyN(to, text, rate)
		case <-ctx.Done():
			err = context.Cause(ctx)
		}
	}
	return err
}

func TestAnAnswerMayBeSlowButNotATrickle(t *testing.T) {
	for rate, want := range map[int64]error{4 << 10: nil, 100: ErrUnavailable} {
		synctest.Test(t, func(t *testing.T) {
			if _, err := ask(t, nowhere, slowly(rate)); !errors.Is(err, want) {
				t.Errorf("%d bytes a second: %v, want %v", rate, err, want)
			}
		})
	}
}
