// Package workspace is a client for the HTTP API of a Databricks workspace. An error
// that trying again cannot mend is a fatal sdk.Error.
package workspace

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"

	"github.com/twg-io/twg/plugins/zerobus/delta"
	"github.com/twg-io/twg/sdk"
)

const maxAnswerBytes = 8 << 20

// ErrNoTable is the error for a table that the catalog does not know.
var ErrNoTable = errors.New("the table does not exist")

// Config names a workspace and a service principal.
type Config struct {
	URL                    *url.URL
	ID                     string
	ClientID, ClientSecret string
	Network                Network
}

// Client may be used by any goroutine. It keeps no connection open.
type Client struct {
	cfg Config
	web *http.Client
	// reading is for the catalog, which does not accept a token made for writing.
	reading *Token
}

// New contacts nothing.
func New(cfg Config) *Client {
	dial := func(ctx context.Context, _, address string) (net.Conn, error) {
		return cfg.Network.Dialer(cfg.URL)(ctx, address)
	}
	c := &Client{cfg: cfg, web: &http.Client{
		Transport:     &http.Transport{DialContext: dial, TLSClientConfig: cfg.Network.TLS(), DisableKeepAlives: true},
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}}
	c.reading = c.token(url.Values{}, "check workspace_url, client_id and client_secret")
	return c
}

// Columns asks Unity Catalog for a table's columns.
func (c *Client) Columns(ctx context.Context, name string) ([]delta.Column, error) {
	body, err := c.describe(ctx, name)
	if err == httpError(http.StatusUnauthorized) || err == httpError(http.StatusForbidden) {
		c.reading.Forget()
		body, err = c.describe(ctx, name)
	}
	if err == httpError(http.StatusNotFound) {
		return nil, sdk.Errorf(sdk.KindFatal, "", "%w", ErrNoTable)
	}
	var columns []delta.Column
	if err == nil {
		columns, err = delta.FromCatalog(body)
	}
	return columns, explain("ask the catalog", err, GrantAdvice)
}

// GrantAdvice says which privileges the sink needs.
const GrantAdvice = "grant the service principal USE CATALOG, USE SCHEMA, and SELECT and MODIFY on the table"

func (c *Client) describe(ctx context.Context, name string) ([]byte, error) {
	token, err := c.reading.Get(ctx)
	if err != nil {
		return nil, err
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, c.cfg.URL.JoinPath("api/2.1/unity-catalog/tables", name).String(), nil)
	if err != nil {
		return nil, err
	}
	req.Header.Set("Authorization", "Bearer "+token)
	return c.do(req)
}

// do leaves the body of a failure unread, since it might repeat a secret.
func (c *Client) do(req *http.Request) ([]byte, error) {
	defer c.web.CloseIdleConnections() // also ends a dial that has outlived its request
	resp, err := c.web.Do(req)
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		return nil, httpError(resp.StatusCode)
	}
	return io.ReadAll(io.LimitReader(resp.Body, maxAnswerBytes))
}

type httpError int

func (e httpError) Error() string { return fmt.Sprintf("HTTP %d %s", int(e), http.StatusText(int(e))) }

func (e httpError) passes() bool {
	return e >= 500 || e == http.StatusTooManyRequests || e == http.StatusRequestTimeout
}

// explain makes the workspace's own refusal fatal, but not a wrapped one such as a proxy's.
func explain(op string, err error, advice string) error {
	if code, ok := err.(httpError); ok && !code.passes() {
		return sdk.Errorf(sdk.KindFatal, op, "%w; %s", err, advice)
	}
	if err != nil {
		return fmt.Errorf("%s: %w", op, err)
	}
	return nil
}
