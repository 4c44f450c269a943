// Package page is what a browser sees at the admin address. The page holds no data:
// its script asks /status and /ready, so it can be served without the token.
package page

import (
	"crypto/sha256"
	_ "embed"
	"encoding/base64"
	"io"
	"net/http"
	"strings"
)

var (
	//go:embed page.html
	markup string
	//go:embed page.css
	style string
	//go:embed draw.js
	draw string
	//go:embed poll.js
	poll string
)

// Before answers a browser's request for /, and leaves all others to next.
func Before(next http.Handler) http.Handler {
	document := strings.NewReplacer("/*style*/", style, "/*script*/", draw+poll).Replace(markup)
	policy := "default-src 'none'; connect-src 'self'; img-src data:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'; " +
		"require-trusted-types-for 'script'; style-src " + digest(style) + "; script-src " + digest(draw+poll)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method != http.MethodGet || r.URL.Path != "/" || !fromBrowser(r) {
			next.ServeHTTP(w, r)
			return
		}
		w.Header().Set("Content-Type", "text/html; charset=utf-8")
		w.Header().Set("Content-Security-Policy", policy)
		w.Header().Set("Cache-Control", "no-store")
		_, _ = io.WriteString(w, document) // or the client is gone
	})
}

// fromBrowser does not go by text/html, which Java's client asks for by default.
func fromBrowser(r *http.Request) bool {
	return strings.Contains(r.Header.Get("Accept"), "application/xhtml+xml")
}

func digest(text string) string {
	sum := sha256.Sum256([]byte(text))
	return "'sha256-" + base64.StdEncoding.EncodeToString(sum[:]) + "'"
}
