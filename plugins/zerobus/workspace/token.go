package workspace

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"time"

	"github.com/twg-io/twg/sdk"
)

// Token is a cached OAuth token. Any goroutine may use it.
type Token struct {
	fetch func(context.Context) (grant, error)

	mu              sync.Mutex
	value           string
	renewAt, endsAt time.Time
}

type grant struct {
	Token   string      `json:"access_token"`
	Seconds json.Number `json:"expires_in"` // may be quoted
}

// lifetime is zero if the server names none; such a token is used once.
func (g grant) lifetime() time.Duration {
	seconds, _ := g.Seconds.Float64()
	return time.Duration(min(max(seconds, 0), 86400)) * time.Second
}

// Get renews the token after two thirds of its life, so that one of an hour outlasts
// the stream it opens. If that fails for a passing reason, the old one serves to its end.
func (t *Token) Get(ctx context.Context) (string, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	now := time.Now()
	if now.Before(t.renewAt) && now.Before(t.endsAt) {
		return t.value, nil
	}
	g, err := t.renew(ctx)
	switch {
	case err == nil:
		t.value, t.renewAt, t.endsAt = g.Token, now.Add(g.lifetime()*2/3), now.Add(g.lifetime())
	case sdk.KindOf(err) == sdk.KindFatal || !time.Now().Before(t.endsAt):
		return "", err
	default:
		t.renewAt = time.Now().Add(renewalPause)
	}
	return t.value, nil
}

// renewalPause keeps the streams that share a token from each repeating a failed renewal.
const renewalPause = 30 * time.Second

// renew leaves most of the caller's time for using the old token, if that is still valid.
func (t *Token) renew(ctx context.Context) (grant, error) {
	if deadline, ok := ctx.Deadline(); ok && deadline.Before(t.endsAt) {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, time.Until(deadline)/3)
		defer cancel()
	}
	return t.fetch(ctx)
}

// Forget drops a token that a server has turned down.
func (t *Token) Forget() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.renewAt, t.endsAt = time.Time{}, time.Time{}
}

type privilege struct {
	Type       string   `json:"type"`
	Privileges []string `json:"privileges"`
	ObjectType string   `json:"object_type"`
	Path       string   `json:"object_full_path"`
	Operations []string `json:"operations,omitempty"`
}

// WriteToken returns a token for writing to catalog.schema.table.
func (c *Client) WriteToken(name string) *Token {
	const kind = "unity_catalog_privileges"
	details, _ := json.Marshal([]privilege{ // strings cannot fail
		{kind, []string{"USE CATALOG"}, "CATALOG", name[:strings.Index(name, ".")], nil},
		{kind, []string{"USE SCHEMA"}, "SCHEMA", name[:strings.LastIndex(name, ".")], nil},
		{kind, []string{"SELECT", "MODIFY"}, "TABLE", name, []string{"zerobuswrite"}},
	})
	return c.token(url.Values{
		"resource":              {"api://databricks/workspaces/" + c.cfg.ID + "/zerobusDirectWriteApi"},
		"authorization_details": {string(details)},
	}, "check client_secret and workspace_id, and "+GrantAdvice)
}

func (c *Client) token(form url.Values, advice string) *Token {
	form.Set("grant_type", "client_credentials")
	form.Set("scope", "all-apis")
	return &Token{fetch: func(ctx context.Context) (grant, error) {
		g, err := c.requestToken(ctx, form)
		return g, explain("get a token from "+c.cfg.URL.Host, err, advice)
	}}
}

func (c *Client) requestToken(ctx context.Context, form url.Values) (g grant, _ error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, c.cfg.URL.JoinPath("oidc/v1/token").String(), strings.NewReader(form.Encode()))
	if err != nil {
		return g, err
	}
	req.SetBasicAuth(c.cfg.ClientID, c.cfg.ClientSecret)
	req.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	body, err := c.do(req)
	if err == nil && (json.Unmarshal(body, &g) != nil || g.Token == "") {
		err = errors.New("the answer holds no token")
	}
	return g, err
}
