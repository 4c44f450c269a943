package login

import (
	"encoding/base64"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"golang.org/x/oauth2"
)

func TestATokensLifetime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		jwt := func(claims string) string { return "e30." + base64.RawURLEncoding.EncodeToString([]byte(claims)) + "." }
		lasting := func(d time.Duration) string { return jwt(fmt.Sprintf(`{"exp":%d}`, time.Now().Add(d).Unix())) }
		for name, c := range map[string]struct {
			token oauth2.Token
			want  time.Duration
		}{
			"expires_in goes first": {oauth2.Token{AccessToken: lasting(time.Hour), Expiry: time.Now().Add(5 * time.Minute)}, 5 * time.Minute},
			"a long claim":          {oauth2.Token{AccessToken: lasting(time.Hour)}, time.Hour},
			"a short claim":         {oauth2.Token{AccessToken: lasting(20 * time.Second)}, 20 * time.Second},
			"a clock that is ahead": {oauth2.Token{AccessToken: lasting(-time.Hour)}, time.Minute},
			"no claim":              {oauth2.Token{AccessToken: jwt(`{}`)}, time.Minute},
			"a claim that is text":  {oauth2.Token{AccessToken: jwt(`{"exp":"soon"}`)}, time.Minute},
			"opaque":                {oauth2.Token{AccessToken: "abc"}, time.Minute},
		} {
			if got := lifetime(&c.token); got != c.want {
				t.Errorf("%s: %v, want %v", name, got, c.want)
			}
		}
	})
}
