package login

import (
	"encoding/base64"
	"encoding/json"
	"strings"
	"time"

	"golang.org/x/oauth2"
)

// assumedLifetime is that of a token of which neither the issuer nor the token names one.
const assumedLifetime = time.Minute

// lifetime is how long a token that has just arrived serves. Its own claim only comes
// second, since that depends on the issuer's clock.
func lifetime(t *oauth2.Token) time.Duration {
	if !t.Expiry.IsZero() {
		return time.Until(t.Expiry)
	}
	if left := time.Until(claimedExpiry(t.AccessToken)); left > 0 {
		return left
	}
	return assumedLifetime
}

// claimedExpiry is the exp of a JWT, and long past for any other token.
func claimedExpiry(token string) time.Time {
	parts := strings.Split(token, ".")
	if len(parts) != 3 {
		return time.Time{}
	}
	var claims struct{ Exp float64 }
	if text, err := base64.RawURLEncoding.DecodeString(parts[1]); err != nil || json.Unmarshal(text, &claims) != nil {
		return time.Time{}
	}
	return time.Unix(int64(claims.Exp), 0)
}
