package workspace

import (
	"bufio"
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"math"
	"net"
	"net/http"
	"net/url"
	"strings"

	"github.com/twg-io/twg/sdk/socket"
)

// Network is the way to the workspace and to its Zerobus endpoint.
type Network struct {
	// Roots are the trusted authorities; nil means those of the system.
	Roots *x509.CertPool
	// Proxy overrides HTTPS_PROXY and NO_PROXY.
	Proxy *url.URL
}

// ParseAddress reads the URL of a server. Credentials go there, so it needs TLS
// unless it is on this machine.
func ParseAddress(text string) (*url.URL, error) {
	if !strings.Contains(text, "://") {
		text = "https://" + text
	}
	u, err := url.Parse(text)
	switch {
	case err != nil || u.Hostname() == "" || u.User != nil || len(u.Path) > 1 || u.Scheme != "https" && u.Scheme != "http":
		return nil, errors.New("Write https://HOST, without a path or credentials.")
	case u.Scheme == "http" && !IsLocal(u):
		return nil, errors.New("Write https://. Credentials travel unencrypted only to a loopback address.")
	}
	return &url.URL{Scheme: u.Scheme, Host: strings.ToLower(u.Host)}, nil
}

// IsLocal reports whether u is on this machine.
func IsLocal(u *url.URL) bool {
	return u.Hostname() == "localhost" || net.ParseIP(u.Hostname()).IsLoopback()
}

// HostPort is the address to dial for u.
func HostPort(u *url.URL) string {
	if u.Scheme == "http" {
		return net.JoinHostPort(u.Hostname(), cmp.Or(u.Port(), "80"))
	}
	return net.JoinHostPort(u.Hostname(), cmp.Or(u.Port(), "443"))
}

// TLS returns a new configuration for a client.
func (n Network) TLS() *tls.Config {
	return &tls.Config{RootCAs: n.Roots, MinVersion: tls.VersionTLS12}
}

// Dialer returns the function that connects to a server. One without TLS is on this
// machine and is dialed directly, because a proxy could read the credentials.
func (n Network) Dialer(server *url.URL) func(ctx context.Context, address string) (net.Conn, error) {
	if server.Scheme == "http" {
		return dialDirectly
	}
	return n.dial
}

func dialDirectly(ctx context.Context, address string) (net.Conn, error) {
	return socket.Dialing(new(net.Dialer).DialContext)(ctx, "tcp", address)
}

// dial connects to host:port, through the proxy if there is one.
func (n Network) dial(ctx context.Context, address string) (net.Conn, error) {
	proxy, err := n.proxyFor(address)
	if err != nil {
		return nil, errors.New("HTTPS_PROXY is not a URL")
	}
	if proxy == nil {
		return dialDirectly(ctx, address)
	}
	conn, err := n.dialProxy(ctx, proxy)
	if err == nil {
		conn, err = tunnel(ctx, conn, proxy.User, address)
	}
	if err != nil {
		return nil, fmt.Errorf("proxy %s: %w", proxy.Host, err)
	}
	return conn, nil
}

func (n Network) proxyFor(address string) (*url.URL, error) {
	if n.Proxy != nil {
		return n.Proxy, nil
	}
	return http.ProxyFromEnvironment(&http.Request{URL: &url.URL{Scheme: "https", Host: address}})
}

func (n Network) dialProxy(ctx context.Context, proxy *url.URL) (net.Conn, error) {
	switch proxy.Scheme {
	case "http":
		return dialDirectly(ctx, HostPort(proxy))
	case "https":
		return (&tls.Dialer{Config: n.TLS()}).DialContext(ctx, "tcp", HostPort(proxy))
	}
	return nil, errors.New("only http:// and https:// proxies are supported")
}

// tunnel takes conn over.
func tunnel(ctx context.Context, conn net.Conn, user *url.Userinfo, address string) (net.Conn, error) {
	defer context.AfterFunc(ctx, func() { conn.Close() })()
	bounded := &io.LimitedReader{R: conn, N: 64 << 10}
	t := tunnelConn{conn, bufio.NewReader(bounded)}
	if err := t.ask(connectRequest(user, address)); err != nil {
		conn.Close()
		return nil, err
	}
	bounded.N = math.MaxInt64
	return t, nil
}

func connectRequest(user *url.Userinfo, address string) *http.Request {
	req := &http.Request{Method: http.MethodConnect, URL: &url.URL{Opaque: address}, Host: address, Header: http.Header{}}
	if user != nil {
		password, _ := user.Password()
		req.Header.Set("Proxy-Authorization", "Basic "+base64.StdEncoding.EncodeToString([]byte(user.Username()+":"+password)))
	}
	return req
}

// tunnelConn keeps what was read beyond the proxy's answer.
type tunnelConn struct {
	net.Conn
	buffered *bufio.Reader
}

func (t tunnelConn) Read(b []byte) (int, error) { return t.buffered.Read(b) }

func (t tunnelConn) ask(req *http.Request) error {
	if err := req.Write(t); err != nil {
		return err
	}
	resp, err := http.ReadResponse(t.buffered, req) //nolint:bodyclose // the body is the tunnel
	if err == nil && resp.StatusCode != http.StatusOK {
		return httpError(resp.StatusCode)
	}
	return err
}
