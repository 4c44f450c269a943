package released

import (
	"context"
	"encoding/json"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// names are what dashboards and scripts refer to.
type names map[string]bool

var label = regexp.MustCompile(`[{,](\w+)="`)

// addMetrics adds each of twg's metrics with its type, and each of their labels.
func (n names) addMetrics(text string) {
	for line := range strings.Lines(text) {
		if strings.HasPrefix(line, "# TYPE twg_") {
			n[strings.TrimSpace(line)] = true
		}
		if metric, _, ok := strings.Cut(line, "{"); ok && strings.HasPrefix(line, "twg_") {
			for _, l := range label.FindAllStringSubmatch(line, -1) {
				n[metric+"{"+l[1]+"}"] = true
			}
		}
	}
}

// addFields adds the path of each field of a JSON value.
func (n names) addFields(path string, value any) {
	n[path] = true
	switch v := value.(type) {
	case map[string]any:
		for key, field := range v {
			n.addFields(path+"."+key, field)
		}
	case []any:
		for _, element := range v {
			n.addFields(path, element)
		}
	}
}

func (r *release) keeps(t *testing.T, promise string, before, today names) {
	t.Helper()
	if len(before) < 20 {
		t.Fatalf("of release %s only this was found: %v", r.name, before)
	}
	for name := range before {
		if !today[name] {
			r.broken(t, promise, "%s is gone", name)
		}
	}
}

// No single run has every metric; the file that each tree's own test holds its
// /metrics to has.
func TestMetricNames(t *testing.T) {
	each(t, func(t *testing.T, r *release) {
		of := func(tree string) names {
			text, err := os.ReadFile(filepath.Join(tree, "host/admin/metrics/testdata/metrics.txt"))
			must(t, err)
			found := names{}
			found.addMetrics(string(text))
			return found
		}
		r.keeps(t, "its metrics keep their names", of(r.tree), of("../.."))
	})
}

func TestRoutes(t *testing.T) {
	each(t, func(t *testing.T, r *release) {
		r.keeps(t, "its HTTP routes answer", r.routes(newWorld(t), r.bin), r.routes(newWorld(t), bin))
	})
}

// routes are those that a host answers with 200 once it has committed all there is,
// and the fields of their answers.
func (r *release) routes(w *world, programs string) names {
	w.produceTo("earthquakes")
	h := w.start(programs, nil, "run", r.example(w, "quickstart",
		`pipeline "earthquakes" {`, "admin { listen = \"unix:admin.sock\" }\npipeline \"earthquakes\" {\nmax_ack_delay = \"50ms\""))
	defer h.Stop()
	committed := regexp.MustCompile(`"committed": ?10\b`)
	h.Eventually("/status says that all is committed", func() bool { return committed.Match(w.get("/status")) })
	found := names{}
	for _, route := range []string{"/live", "/ready", "/metrics", "/status"} {
		if body := w.get(route); body != nil {
			var value any
			_ = json.Unmarshal(body, &value) // text has no fields
			found.addFields(route, value)
		}
	}
	return found
}

// get is the body of an answer with 200, or nil.
func (w *world) get(route string) []byte {
	dial := func(context.Context, string, string) (net.Conn, error) {
		return net.Dial("unix", filepath.Join(w.dir, "admin.sock"))
	}
	client := http.Client{Transport: &http.Transport{DialContext: dial, DisableKeepAlives: true}}
	answer, err := client.Get("http://localhost" + route)
	if err != nil {
		return nil
	}
	defer answer.Body.Close()
	if body, err := io.ReadAll(answer.Body); err == nil && answer.StatusCode == http.StatusOK {
		return body
	}
	return nil
}
