//go:build services

package typed

import (
	"context"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/twg-io/twg/internal/devkafka"
	"github.com/twg-io/twg/test/rig"
)

const examples = "examples/hcl/"

// world is a case's own broker and database, and its way to the registry.
type world struct {
	*servers
	t        *testing.T
	broker   *devkafka.Broker
	producer *kgo.Client
	dsn      string
	db       *pgx.Conn

	proxy      *httptest.Server
	outage     atomic.Bool
	turnedAway atomic.Int64
}

func newWorld(t *testing.T, s *servers) *world {
	w, name := &world{servers: s, t: t}, path.Base(t.Name())
	_, err := w.connect(s.postgres.DSN("")).Exec(t.Context(), "create database "+name)
	must(t, err)
	w.dsn = s.postgres.DSN(name)
	w.db = w.connect(w.dsn)
	w.startBroker()
	w.startProxy()
	return w
}

func (w *world) connect(dsn string) *pgx.Conn {
	db, err := pgx.Connect(w.t.Context(), dsn)
	must(w.t, err)
	w.t.Cleanup(func() { db.Close(context.Background()) })
	_, err = db.Exec(w.t.Context(), "set timezone = 'UTC'")
	must(w.t, err)
	return db
}

func (w *world) startBroker(loads ...devkafka.Load) {
	var err error
	w.broker, err = devkafka.Start(w.t.Context(), devkafka.Options{Listen: "127.0.0.1:0", Load: loads})
	must(w.t, err)
	w.t.Cleanup(w.broker.Close)
	w.producer, err = kgo.NewClient(kgo.SeedBrokers(w.broker.Addr))
	must(w.t, err)
	w.t.Cleanup(w.producer.Close)
}

func (w *world) startProxy() {
	target, err := url.Parse(w.registry)
	must(w.t, err)
	w.proxy = httptest.NewServer(http.HandlerFunc(func(out http.ResponseWriter, r *http.Request) {
		if w.outage.Load() {
			w.turnedAway.Add(1)
			http.Error(out, "no backend", http.StatusServiceUnavailable)
			return
		}
		httputil.NewSingleHostReverseProxy(target).ServeHTTP(out, r)
	}))
	w.t.Cleanup(w.proxy.Close)
}

// produce sends what functions of records.py yield.
func (w *world) produce(functions ...string) {
	for _, function := range functions {
		records, err := w.encode(function)
		must(w.t, err)
		must(w.t, w.broker.Create(devkafka.Topic{Name: records[0].Topic, Partitions: 1}))
		must(w.t, w.producer.ProduceSync(w.t.Context(), records...).FirstErr())
	}
}

func (w *world) twg(args ...string) *exec.Cmd {
	cmd := exec.Command(filepath.Join(bin, "twg"), append([]string{"--plugin-dir", bin}, args...)...)
	cmd.Env = append(os.Environ(), "TWG_BROKERS="+w.broker.Addr, "TWG_PG_DSN="+w.dsn, "TWG_REGISTRY="+w.proxy.URL)
	cmd.Dir = "../.."
	return cmd
}

func (w *world) catchUp(file string) {
	w.t.Helper()
	rig.Start(w.t, w.twg("run", "--until-caught-up", file)).Wait()
}

// rows are as psql prints them, with | between the values.
func (w *world) rows(query string) ([]string, error) {
	rows, _ := w.db.Query(w.t.Context(), query, pgx.QueryExecModeSimpleProtocol)
	return pgx.CollectRows(rows, func(row pgx.CollectableRow) (string, error) {
		var values []string
		for _, v := range row.RawValues() {
			values = append(values, string(v))
		}
		return strings.Join(values, "|"), nil
	})
}

func (w *world) expect(query string, want ...string) {
	w.t.Helper()
	if got, err := w.rows(query); err != nil || !slices.Equal(got, want) {
		w.t.Errorf("%s: %v\n%s\nwant\n%s", query, err, strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

func (w *world) await(host *rig.Host, query string, want ...string) {
	w.t.Helper()
	host.Eventually(query, func() bool {
		got, _ := w.rows(query) // the table may not be there yet
		return slices.Equal(got, want)
	})
}
