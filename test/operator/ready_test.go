//go:build services

package operator

import (
	"context"
	"io"
	"net"
	"net/http"
	"path/filepath"
	"strings"
	"testing"
)

// get asks the endpoint at admin.sock. The code is 0 if nobody answers.
func (w *world) get(path string) (code int, body string) {
	client := http.Client{Transport: &http.Transport{DisableKeepAlives: true,
		DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) {
			return new(net.Dialer).DialContext(ctx, "unix", filepath.Join(w.dir, "admin.sock"))
		}}}
	resp, err := client.Get("http://twg" + path)
	if err != nil {
		return 0, ""
	}
	defer resp.Body.Close()
	text, err := io.ReadAll(resp.Body)
	w.must(err)
	return resp.StatusCode, string(text)
}

func TestARecoveryHostAwaitsItsSecondary(t *testing.T) {
	w := newWorld(t, from(logFile, table, table))
	w.source.add("a", "b", "c")
	w.sh(`twg skip --stream "it's \$a.log/0" --position 2 --yes p.hcl`, 0) // "a" is in raw only
	w.sh(`sed -i '1a role = "ingest"' p.hcl && `+catchUp+` && sed -i '2s/ingest/recovery/' p.hcl`, 0)
	w.append("p.hcl", "admin { listen = \"unix:admin.sock\" }\n")
	lock, err := w.sinks[1].conn.Begin(t.Context())
	w.must(err)
	_, err = lock.Exec(t.Context(), "lock table coverage")
	w.must(err)

	h := w.start("run", "p.hcl")
	h.Eventually("a count of the backlog", func() bool {
		_, metrics := w.get("/metrics")
		return strings.Contains(metrics, `twg_recovery_backlog_positions{pipeline="p",sink="s1"} 2`+"\n")
	})
	if code, verdict := w.get("/ready"); code != http.StatusServiceUnavailable {
		t.Errorf("/ready before the secondary has answered: %d %s", code, verdict)
	}
	w.must(lock.Rollback(t.Context()))
	h.Eventually("a host that is ready, and has rebuilt", func() bool {
		code, _ := w.get("/ready")
		return code == http.StatusOK && w.sinks[1].holds() == "a c"
	})
	h.Stop()
}
