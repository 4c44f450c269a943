package main

import (
	"crypto/tls"
	"encoding/pem"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"sync"
	"testing"

	"github.com/twg-io/twg/plugins/zerobus/zerobustest"
	"github.com/twg-io/twg/sdk"
)

func throughAProxy(t *testing.T) {
	var w *world
	var tunnels sync.Map
	proxy := httptest.NewUnstartedServer(http.HandlerFunc(func(out http.ResponseWriter, r *http.Request) {
		if to := "https://" + r.Host; to != w.Endpoint && to != w.WorkspaceURL || r.Header.Get("Proxy-Authorization") != "Basic dTpw" {
			out.WriteHeader(http.StatusProxyAuthRequired)
			return
		}
		tunnels.Store("https://"+r.Host, true)
		relay(out, r.Host)
	}))
	certificate, caFile := testCertificate(t)
	w = newWorld(t, plainColumns, zerobustest.Options{Certificate: certificate})
	proxy.Start()
	defer proxy.Close()

	w.wantError(w.tryOpen(nil), sdk.KindRetryable, "certificate")
	w.wantError(w.tryOpen(settings{"ca_file": caFile, "proxy": proxy.URL}), sdk.KindRetryable, "proxy", "407")
	trouble{set: settings{"ca_file": caFile, "proxy": "http://u:p@" + proxy.Listener.Addr().String()}}.meet(w)
	w.threeAreDurable()
	for _, to := range []string{w.Endpoint, w.WorkspaceURL} {
		if _, ok := tunnels.Load(to); !ok {
			t.Errorf("%s was not reached through the proxy", to)
		}
	}
}

func pastAProxy(t *testing.T) {
	proxy := httptest.NewServer(http.HandlerFunc(func(out http.ResponseWriter, r *http.Request) {
		t.Errorf("the proxy was asked for an unencrypted tunnel to %s", r.Host)
		out.WriteHeader(http.StatusForbidden)
	}))
	defer proxy.Close()
	w := plainWorld(t)
	trouble{set: settings{"proxy": proxy.URL}}.meet(w)
	w.threeAreDurable()
}

func relay(out http.ResponseWriter, address string) {
	server := must(net.Dial("tcp", address))
	client, _, _ := http.NewResponseController(out).Hijack()
	io.WriteString(client, "HTTP/1.1 200 OK\r\n\r\n")
	pipe := func(to, from net.Conn) {
		_, _ = io.Copy(to, from)
		to.Close()
	}
	go pipe(server, client)
	pipe(client, server)
}

func testCertificate(t *testing.T) (_ *tls.Certificate, caFile string) {
	donor := httptest.NewTLSServer(nil)
	defer donor.Close()
	caFile = filepath.Join(t.TempDir(), "ca.pem")
	if err := os.WriteFile(caFile, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: donor.Certificate().Raw}), 0o600); err != nil {
		t.Fatal(err)
	}
	return &donor.TLS.Certificates[0], caFile
}
