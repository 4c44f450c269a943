//go:build services

package install

import (
	"net/http"
	"net/http/httptest"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/twg-io/twg/test/rig"
)

// probesPass runs the probes of kubernetes.yaml in the environment of the host, as
// the kubelet does.
func probesPass(t *testing.T, tree string) {
	probes := regexp.MustCompile(`(?m)- sh\n +- -c\n +- '(.*)'$`).FindAllStringSubmatch(read(t, tree, "kubernetes.yaml"), -1)
	if len(probes) != 2 {
		t.Fatalf("found %d probes that sh runs, want 2", len(probes))
	}
	proxy := httptest.NewServer(http.NotFoundHandler())
	t.Cleanup(proxy.Close)
	for name, c := range map[string]struct{ admin, env string }{
		"plain":          {},
		"with a token":   {`token = env("TWG_ADMIN_TOKEN")`, "TWG_ADMIN_TOKEN=sixteen-or-more$letters"},
		"behind a proxy": {"", "http_proxy=" + proxy.URL},
	} {
		t.Run(name, func(t *testing.T) {
			u := newUser(t, strings.Fields(c.env)...)
			h, address := startIdle(t, u, tree, c.admin)
			for _, probe := range probes {
				h.Eventually(probe[1], func() bool {
					cmd := exec.CommandContext(t.Context(), "sh", "-c", strings.Replace(probe[1], "127.0.0.1:9464", address, 1))
					cmd.Env = u.env
					return cmd.Run() == nil
				})
			}
		})
	}
}

// startIdle starts a host that follows one file, with a further setting in its admin block.
func startIdle(t *testing.T, u user, tree, setting string) (h *rig.Host, address string) {
	run(t, tree, "cp", "LICENSE", u.data)
	cmd := u.command(t, filepath.Join(tree, "bin/twg"), "run", "-")
	cmd.Stdin = strings.NewReader(strings.Replace(idlePipeline,
		`{ listen = "127.0.0.1:0" }`, "{\nlisten = \"127.0.0.1:0\"\n"+setting+"\n}", 1))
	h = rig.Start(t, cmd)
	said := regexp.MustCompile(`answering for health" address=(\S+)\s`)
	h.Eventually("its start", func() bool { return said.MatchString(h.Said()) })
	return h, said.FindStringSubmatch(h.Said())[1]
}
