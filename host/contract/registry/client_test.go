package registry

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twg-io/twg/host/contract/spec"
	"github.com/twg-io/twg/test/services/schemaregistry"
)

// nowhere is only used with a transport of the test.
var nowhere = spec.Registry{Name: "main", URL: "https://registry.invalid"}

type transport func(*http.Request) (*http.Response, error)

func (f transport) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

func answering(status int, body string, header http.Header) transport {
	return func(*http.Request) (*http.Response, error) {
		return &http.Response{StatusCode: status, Header: header, Body: io.NopCloser(strings.NewReader(body))}, nil
	}
}

func ask(t *testing.T, r spec.Registry, via http.RoundTripper) (*Schema, error) {
	c, err := New(r, via)
	if err != nil {
		return nil, err
	}
	return c.ByID(t.Context(), ID{Number: 1})
}

func TestReferencesComeOnceAndInOrder(t *testing.T) {
	var fake schemaregistry.Fake
	for _, names := range [][]string{{"top", "left", "right"}, {"left", "a/b c"}, {"right", "a/b c"}, {"a/b c", "left"}} {
		s := schemaregistry.Schema{Type: "PROTOBUF", Text: strings.ToUpper(names[0])}
		for _, name := range names[1:] {
			s.References = append(s.References, schemaregistry.Reference{Name: name, Subject: name, Version: 1})
		}
		fake.Register(names[0], s)
	}
	is := func(r *Reference, name string) bool { return r.Name == name && r.Text == strings.ToUpper(name) }
	s, err := ask(t, nowhere, &fake)
	if err != nil || s.Format != spec.Protobuf || !slices.EqualFunc(s.Resolve(First), []string{"a/b c", "left", "right"}, is) {
		t.Fatal(s, err)
	}
}

func TestOnlyTheRegistrySaysNotFound(t *testing.T) {
	version := 0
	for name, c := range map[string]struct {
		via  transport
		want error
	}{
		"no such schema":   {answering(404, `{"error_code":40403}`, nil), ErrNotFound},
		"a wrong path":     {answering(404, `{"error_code":404}`, nil), ErrRejected},
		"a proxy's 404":    {answering(404, "<html>\x1b[2J\n", nil), ErrRejected},
		"forbidden":        {answering(403, `{"error_code":40301}`, nil), ErrRejected},
		"a broken store":   {answering(500, `{"error_code":50001}`, nil), ErrUnavailable},
		"a login page":     {answering(200, `<html>`, nil), ErrUnavailable},
		"an empty object":  {answering(200, `{}`, nil), ErrUnavailable},
		"an endless reply": {answering(200, `{"schema":"x"}`+strings.Repeat(" ", maxBytes), nil), ErrUnavailable},
		"silence": {func(r *http.Request) (*http.Response, error) {
			<-r.Context().Done()
			return nil, r.Context().Err()
		}, ErrUnavailable},
		"endless references": {func(r *http.Request) (*http.Response, error) {
			version++
			return answering(200, fmt.Sprintf(`{"schema":"x","references":[{"subject":"s","version":%d}]}`, version), nil)(r)
		}, ErrUnavailable},
	} {
		synctest.Test(t, func(t *testing.T) {
			if _, err := ask(t, nowhere, c.via); !errors.Is(err, c.want) || strings.ContainsAny(err.Error(), "\x1b\n") {
				t.Errorf("%s: %v", name, err)
			}
		})
	}
}

func TestABusyRegistryIsAskedAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		answers := []transport{answering(429, "", http.Header{"Retry-After": {"3"}}), answering(503, "", nil), answering(200, `{"schema":"x"}`, nil)}
		start, times := time.Now(), []time.Duration{}
		_, err := ask(t, nowhere, transport(func(r *http.Request) (*http.Response, error) {
			times = append(times, time.Since(start))
			return answers[len(times)-1](r)
		}))
		if err != nil || fmt.Sprint(times) != "[0s 3s 3.4s]" {
			t.Fatal(times, err)
		}
	})
}

func TestCredentialsAreSentAndNeverPrinted(t *testing.T) {
	const basic = "bWU6aHVudGVyMg=="
	for r, want := range map[spec.Registry]string{
		{URL: nowhere.URL, Username: "me", Password: "hunter2"}: "Basic " + basic,
		{URL: "https://me:hunter2@registry.invalid"}:            "Basic " + basic,
		{URL: nowhere.URL, Token: "hunter2"}:                    "Bearer hunter2",
		{URL: nowhere.URL, Token: "hunter2", Username: "me"}:    "",
		{URL: "https://me:hunter2/@registry.invalid"}:           "",
		{URL: nowhere.URL + "?key=hunter2"}:                     "",
	} {
		sent := ""
		_, err := ask(t, r, transport(func(r *http.Request) (*http.Response, error) {
			sent = r.Header.Get("Authorization")
			return answering(401, "hunter2 is wrong in "+sent, nil)(r)
		}))
		if sent != want || err == nil || strings.Contains(err.Error(), "hunter2") || strings.Contains(err.Error(), basic) {
			t.Errorf("%v: sent %q, got %v", r, sent, err)
		}
	}
}

func TestARedirectDoesNotLeaveTLS(t *testing.T) {
	requests := 0
	_, err := ask(t, nowhere, transport(func(r *http.Request) (*http.Response, error) {
		requests++
		return answering(307, "", http.Header{"Location": {"http://registry.invalid/"}})(r)
	}))
	if requests != 1 || !strings.Contains(fmt.Sprint(err), "final address") {
		t.Fatal(requests, err)
	}
}

func TestOnlyANamedVersionMayBeSoftDeleted(t *testing.T) {
	c, _ := New(nowhere, transport(func(r *http.Request) (*http.Response, error) {
		if r.URL.Query().Get("deleted") == "true" {
			return answering(200, `{"schema":"x"}`, nil)(r)
		}
		return answering(404, `{"error_code":40401}`, nil)(r)
	}))
	for version, want := range map[int]error{0: ErrNotFound, 1: nil} {
		if _, err := c.BySubject(t.Context(), "s", version); !errors.Is(err, want) {
			t.Errorf("version %d: %v, want %v", version, err, want)
		}
	}
}
