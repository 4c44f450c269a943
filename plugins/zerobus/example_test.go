package main

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/twg-io/twg/internal/devkafka"
	"github.com/twg-io/twg/plugins/zerobus/zerobustest"
	"github.com/twg-io/twg/test/rig"
)

const example = "../../examples/hcl/kafka-zerobus"

// user runs twg with nothing in its environment but the addresses of the test's servers.
type user struct {
	t   *testing.T
	bin string
	env []string
}

func newUser(t *testing.T) *user {
	u := &user{t: t, bin: rig.Build(t, "cmd/twg", "plugins/kafka-source", "plugins/zerobus")}
	broker := must(devkafka.Start(t.Context(), devkafka.Options{Listen: "127.0.0.1:0", Load: []devkafka.Load{{Topic: "earthquakes", File: "../../examples/data/earthquakes.ndjson"}}}))
	t.Cleanup(func() { broker.Close() })
	u.env = []string{"TWG_BROKERS=" + broker.Addr}
	return u
}

func (u *user) aimAt(endpoint, workspaceURL string) {
	u.env = append(u.env, "TWG_ZEROBUS_ENDPOINT="+endpoint, "TWG_WORKSPACE_URL="+workspaceURL)
}

// twg runs a command on a pipeline's text, and looks for a pattern in its output.
func (u *user) twg(command, pipeline string, succeeds bool, pattern string) {
	u.t.Helper()
	ctx, cancel := context.WithTimeout(u.t.Context(), patience)
	defer cancel()
	cmd := exec.CommandContext(ctx, filepath.Join(u.bin, "twg"), append(strings.Fields(command), "-")...)
	cmd.Dir, cmd.Env, cmd.Stdin = u.t.TempDir(), u.env, strings.NewReader(pipeline)
	out, err := cmd.CombinedOutput()
	if u.t.Logf("twg %s\n%s", command, out); (err == nil) != succeeds || !regexp.MustCompile(pattern).MatchString(strings.Join(strings.Fields(string(out)), " ")) {
		u.t.Errorf("twg %s: %v, want %q", command, err, pattern)
	}
}

func TestExample(t *testing.T) {
	t.Parallel()
	u := newUser(t)
	var shown strings.Builder
	cmd := exec.Command(filepath.Join(u.bin, "twg"), "dev", "zerobus", "--listen", "127.0.0.1:0", "--listen-workspace", "127.0.0.1:0", example+".sql")
	cmd.Stdout = &shown
	dev := rig.Start(t, cmd)
	dev.Eventually("its settings", func() bool { return strings.Contains(dev.Said(), "client_secret") })
	addresses := regexp.MustCompile(`http://[\d.:]+`).FindAllString(dev.Said(), 2)
	u.aimAt(addresses[0], addresses[1])
	u.twg("run --until-caught-up", string(must(os.ReadFile(example+".hcl"))), true, "delivered 1707 records")
	dev.Stop()
	if n := strings.Count(shown.String(), `main.default.earthquakes {"_twg_record_id":"`); n != 1707 {
		t.Errorf("%d rows were shown: %.300s", n, shown.String())
	}
}

func TestExampleWithARowThatTheTableRefuses(t *testing.T) {
	t.Parallel()
	u, text := newUser(t), string(must(os.ReadFile(example+".hcl")))
	server := must(zerobustest.Start(zerobustest.Options{Dir: t.TempDir(), Tables: must(zerobustest.ParseSQL(string(must(os.ReadFile(example + ".sql"))))),
		Forbid: func(_ string, r zerobustest.Row) bool { return r["id"] == "nn00620593" }}))
	defer server.Close()
	u.aimAt(server.Endpoint, server.WorkspaceURL)

	u.twg("plan", text, true, "replay can add rows.*visible some seconds after.*28 days")
	u.twg("validate", strings.Replace(text, `"delta" {`, "\"delta\" {\nrole = \"primary-raw\"", 1), false, "cannot be primary-raw.*Make it a secondary")
	u.twg("refused list", text, false, "query table main.default.earthquakes_refused")
	if server.Counts() != (zerobustest.Counts{}) {
		t.Errorf("the server was contacted: %+v", server.Counts())
	}

	u.twg("run --until-caught-up --json", text, true, `refused; table main.default.earthquakes_refused says why.*"clean": ?1706, ?"refused": ?1\b`)
	rows, kept := must(server.Rows("main.default.earthquakes")), must(server.Rows("main.default.earthquakes_refused"))
	if len(rows) != 1706 || len(kept) != 1 || !bytes.Contains(kept[0].Raw().Value, []byte("nn00620593")) {
		t.Fatalf("%d rows, and refused: %v", len(rows), kept)
	}
	bad := kept[0].Raw()
	halting := strings.NewReplacer("refused_table", "# ", "twg-zerobus", "another-group").Replace(text)
	u.twg("run --until-caught-up", halting, false, fmt.Sprintf(`position %d\b.*no refused_table.*twg skip`, bad.Position))
	u.twg(fmt.Sprintf("skip --yes --stream=earthquakes/%d --position=%d", bad.Partition, bad.Position), halting, true, "skipped position")
	u.twg("run --until-caught-up", halting, true, " 0 refused")
}
