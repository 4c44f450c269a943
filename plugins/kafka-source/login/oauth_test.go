package login

import (
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"
)

func serve(t *testing.T, h http.HandlerFunc) string {
	s := httptest.NewServer(h)
	t.Cleanup(s.Close)
	return s.URL
}

func write(t *testing.T, path, text string) string {
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestTokenIsSharedAndRenewed(t *testing.T) {
	var issued atomic.Int32
	var down atomic.Bool
	url := serve(t, func(w http.ResponseWriter, r *http.Request) {
		id, secret, _ := r.BasicAuth()
		if got := fmt.Sprint([]string{id, secret, r.FormValue("grant_type"), r.FormValue("scope"), r.FormValue("audience")}); got != "[c s client_credentials a b kafka]" {
			t.Errorf("asked with %s", got)
		}
		if down.Load() {
			w.WriteHeader(http.StatusBadGateway)
			return
		}
		w.Header().Set("Content-Type", "application/json")
		fmt.Fprintf(w, `{"access_token":"t%d","expires_in":3600}`, issued.Add(1))
	})
	i := (&SASL{TokenURL: url, ClientID: "c", ClientSecret: "s", Scopes: []string{"a", "b"}, Audience: "kafka"}).issuer()
	for _, step := range []struct {
		minute int64
		down   bool
		want   string
	}{{0, false, "t1"}, {40, false, "t1"}, {50, false, "t2"}, {100, true, "t2"}, {115, true, ""}, {116, false, "t3"}} {
		i.now = func() time.Time { return time.Unix(60*step.minute, 0) }
		down.Store(step.down)
		if got, err := i.token(t.Context()); got != step.want || (err != nil) != (got == "") {
			t.Errorf("%+v: %q, %v", step, got, err)
		}
		i.accepted()
	}
}

func TestATokenThatNoBrokerAcceptsIsReplaced(t *testing.T) {
	var issued atomic.Int32
	s := &SASL{TokenURL: serve(t, func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		fmt.Fprintf(w, `{"access_token":"t%d","expires_in":3600}`, issued.Add(1))
	})}
	i := s.issuer()
	const refusal = `{"status":"invalid_token"}`
	for _, step := range []struct {
		second       int64
		want, answer string
	}{{0, "t1", ""}, {60, "t1", refusal}, {65, "t1", refusal}, {70, "t2", refusal}, {75, "t2", ""}, {200, "t2", ""}} {
		i.now = func() time.Time { return time.Unix(step.second, 0) }
		session, sent, err := s.issuedBy(i).Authenticate(t.Context(), "")
		if err == nil {
			_, _, err = session.Challenge([]byte(step.answer))
		}
		if err != nil || !strings.Contains(string(sent), "Bearer "+step.want) {
			t.Errorf("%+v: sent %q, %v", step, sent, err)
		}
	}
}

func TestIssuerErrorsShowNoSecret(t *testing.T) {
	const hangUp, cut = 0, http.StatusCreated
	for status, want := range map[int]error{200: ErrCredentials, 400: ErrCredentials, 401: ErrCredentials, 408: ErrIssuerDown, cut: ErrIssuerDown, 429: ErrIssuerDown, 503: ErrIssuerDown, hangUp: ErrIssuerDown} {
		url := serve(t, func(w http.ResponseWriter, _ *http.Request) {
			if status == hangUp {
				panic(http.ErrAbortHandler)
			}
			w.Header().Set("Content-Type", "application/json")
			if status == cut {
				w.Header().Set("Content-Length", "1000")
			}
			w.WriteHeader(status)
			fmt.Fprint(w, `{"error_description":"hush is wrong"}`)
		})
		s := &SASL{Mechanism: oauthBearer, TokenURL: url + "?key=hush", ClientID: "c", ClientSecret: "hush"}
		if _, _, err := s.Login().Authenticate(t.Context(), ""); !errors.Is(err, want) || strings.Contains(err.Error(), "hush") {
			t.Errorf("status %d: %v, want %v", status, err, want)
		}
	}
}

func TestTokenFileIsReadAgain(t *testing.T) {
	path := filepath.Join(t.TempDir(), "token")
	m := (&SASL{Mechanism: oauthBearer, TokenFile: path, Extensions: map[string]string{"pool": "p"}}).Login()
	for text, want := range map[string]string{"one\n": "one", "two": "two", "": "", `{"token":"x"}`: "", "a\x01b=c": "", strings.Repeat("x", maxFileBytes+1): ""} {
		write(t, path, text)
		_, got, err := m.Authenticate(t.Context(), "")
		if want == "" && !errors.Is(err, ErrCredentials) || want != "" && string(got) != "n,,\x01auth=Bearer "+want+"\x01pool=p\x01\x01" {
			t.Errorf("%.20q: %.50q, %v", text, got, err)
		}
	}
}
