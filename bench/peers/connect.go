package peers

import (
	"context"
	_ "embed"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/twg-io/twg/test/services/daemon"
)

//go:embed pom.xml
var pom string

const connectVersion = "4.3.0, Debezium JDBC 3.6.0"

// jvmFlags are those of Kafka's own connect-standalone.sh.
const jvmFlags = "-Xms256M -Xmx2G -server -XX:+UseG1GC -XX:MaxGCPauseMillis=20 -XX:InitiatingHeapOccupancyPercent=35 " +
	"-XX:+ExplicitGCInvokesConcurrent -XX:MaxInlineLevel=15 -Djava.awt.headless=true"

// worker is Kafka Connect. It stays from one job to the next, so that its code is
// compiled as it would be in a service that has run for a while.
type worker struct {
	Process
	lib, rest string
}

func connect(ctx context.Context) (Runner, string, error) {
	lib, err := cached("connect", pom, func(to string) error {
		if err := os.WriteFile(filepath.Join(filepath.Dir(to), "pom.xml"), []byte(pom), 0o644); err != nil {
			return err
		}
		_, err := output(ctx, filepath.Dir(to), "mvn", "-B", "-q", "dependency:copy-dependencies", "-DoutputDirectory="+to)
		return err
	})
	w := &worker{lib: lib}
	w.Command = w.command
	return w, connectVersion, err
}

func (w *worker) command(j Job) (*exec.Cmd, error) {
	port, err := daemon.FreePort()
	if err != nil {
		return nil, err
	}
	w.rest = "127.0.0.1:" + strconv.Itoa(port)
	_, err = j.write("worker.properties", "${rest}", w.rest)
	return exec.Command("java", append(strings.Fields(jvmFlags), "-cp", filepath.Join(w.lib, "*"),
		"org.apache.kafka.connect.cli.ConnectStandalone", "worker.properties")...), err
}

func (w *worker) Start(ctx context.Context, j Job) (int, error) {
	connector, err := j.write("connector.json")
	if err == nil && w.running == nil {
		_, err = w.Process.Start(ctx, j)
	}
	if err == nil {
		err = w.running.Ready(ctx, func(ctx context.Context) error { return w.call(ctx, http.MethodGet, "/health", "") })
	}
	if err != nil {
		return 0, err
	}
	return w.running.PID(), w.call(ctx, http.MethodPut, "/connectors/bench/config", connector)
}

func (w *worker) Stop(ctx context.Context) error {
	return w.call(ctx, http.MethodDelete, "/connectors/bench", "")
}

func (w *worker) call(ctx context.Context, method, path, body string) error {
	req, err := http.NewRequestWithContext(ctx, method, "http://"+w.rest+path, strings.NewReader(body))
	if err != nil {
		return err
	}
	req.Header.Set("Content-Type", "application/json")
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	if resp.StatusCode >= http.StatusMultipleChoices {
		answer, _ := io.ReadAll(io.LimitReader(resp.Body, 4096))
		return fmt.Errorf("%s %s: %s: %s", method, path, resp.Status, answer)
	}
	return nil
}
