//go:build soak

package admin

import (
	"bufio"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"syscall"
	"testing"
	"time"
)

type params = map[string]any

// browser is a tab of headless Chromium, driven by the DevTools protocol over pipes.
type browser struct {
	t       *testing.T
	to      *os.File
	from    *bufio.Reader
	session string
	calls   int
}

type reply struct {
	TargetID, SessionID string
	Data                []byte
	Result              struct{ Value any }
}

func newBrowser(t *testing.T) *browser {
	b := &browser{t: t}
	commands, to := b.pipe()
	from, answers := b.pipe()
	b.must(from.SetDeadline(time.Now().Add(5 * time.Minute)))
	b.to, b.from = to, bufio.NewReader(from)
	b.launch(commands, answers)
	tab := b.call("Target.createTarget", params{"url": "about:blank"})
	b.session = b.call("Target.attachToTarget", params{"targetId": tab.TargetID, "flatten": true}).SessionID
	return b
}

func (b *browser) launch(commands, answers *os.File) {
	defer answers.Close()
	profile, err := os.MkdirTemp("", "twg-browser")
	b.must(err)
	cmd := exec.Command("chromium", "--headless", "--disable-gpu", "--disable-quic", "--no-first-run", "--disable-background-networking",
		"--disable-component-update", "--disable-sync", "--no-proxy-server", "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1",
		"--remote-debugging-pipe", "--user-data-dir="+profile)
	if os.Geteuid() == 0 {
		cmd.Args = append(cmd.Args, "--no-sandbox")
	}
	cmd.ExtraFiles, cmd.SysProcAttr = []*os.File{commands, answers}, &syscall.SysProcAttr{Setpgid: true}
	b.must(cmd.Start())
	b.t.Cleanup(func() {
		_ = syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL)
		_ = cmd.Wait()
		_ = os.RemoveAll(profile) // its children may still be writing
	})
}

func (b *browser) pipe() (r, w *os.File) {
	r, w, err := os.Pipe()
	b.must(err)
	b.t.Cleanup(func() { r.Close(); w.Close() })
	return r, w
}

func (b *browser) must(err error) {
	b.t.Helper()
	if err != nil {
		b.t.Fatal(err)
	}
}

func (b *browser) call(method string, p params) reply {
	b.t.Helper()
	b.calls++
	command, err := json.Marshal(params{"id": b.calls, "sessionId": b.session, "method": method, "params": p})
	b.must(err)
	_, err = b.to.Write(append(command, 0))
	b.must(err)
	return b.await(func(m message) bool { return m.ID == b.calls })
}

type message struct {
	ID     int
	Method string
	Result reply
	Error  any
}

func (b *browser) await(wanted func(message) bool) reply {
	b.t.Helper()
	for {
		text, err := b.from.ReadBytes(0)
		b.must(err)
		var m message
		if b.must(json.Unmarshal(text[:len(text)-1], &m)); m.Error != nil {
			b.t.Fatal(m.Error)
		} else if wanted(m) {
			return m.Result
		}
	}
}

func (b *browser) visit(url string) {
	b.call("Page.enable", params{})
	b.call("Page.navigate", params{"url": url})
	b.await(func(m message) bool { return m.Method == "Page.loadEventFired" })
}

func (b *browser) eval(script string) any {
	b.t.Helper()
	return b.call("Runtime.evaluate", params{"expression": script, "awaitPromise": true, "returnByValue": true}).Result.Value
}

// shows waits until each text is visible.
func (b *browser) shows(texts ...string) {
	b.t.Helper()
	for _, text := range texts {
		if got := b.eval(fmt.Sprintf(`new Promise(done => {
			setInterval(() => document.body.innerText.includes(%q) && done(true), 50);
			setTimeout(() => done(document.body.innerText), 60000) })`, text)); got != true {
			b.t.Fatalf("the page lacks %q:\n%v", text, got)
		}
	}
}
