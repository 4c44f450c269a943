package workspace

import (
	"context"
	"fmt"
	"testing"
	"testing/synctest"
	"time"
)

func TestTokenIsRenewedEarly(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var token Token
		for i, step := range []struct {
			after        time.Duration
			issued, want string // empty: a failure
		}{
			{0, "a", "a"}, {39 * time.Minute, "b", "a"}, {2 * time.Minute, "c", "c"}, {59 * time.Minute, "", "c"}, {time.Minute, "", ""},
		} {
			time.Sleep(step.after)
			token.fetch = func(context.Context) (grant, error) {
				if step.issued == "" {
					return grant{}, httpError(500)
				}
				return grant{step.issued, "3600"}, nil
			}
			if got, err := token.Get(t.Context()); got != step.want || (err != nil) != (got == "") {
				t.Errorf("step %d: %q, %v, want %q", i, got, err, step.want)
			}
		}
	})
}

func TestRenewalThatHangsLeavesTimeToUseTheOldToken(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		token := Token{value: "old", endsAt: time.Now().Add(time.Minute), fetch: func(ctx context.Context) (grant, error) {
			<-ctx.Done()
			return grant{}, ctx.Err()
		}}
		ctx, cancel := context.WithTimeout(t.Context(), 15*time.Second)
		defer cancel()
		for stream := range 64 {
			if got, err := token.Get(ctx); got != "old" || ctx.Err() != nil {
				t.Fatalf("stream %d got %q and %v, and its context has %v", stream, got, err, ctx.Err())
			}
		}
	})
}

// Only text is parsed here.
func TestParseAddress(t *testing.T) {
	for text, want := range map[string]string{"A.invalid/?o=1": "https://a.invalid", "http://a.invalid": "<nil>", "http://localhost": "http://localhost"} {
		if u, _ := ParseAddress(text); fmt.Sprint(u) != want {
			t.Errorf("%s is %v, want %s", text, u, want)
		}
	}
}
