//go:build soak

package admin

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/twg-io/twg/host/admin/view"
)

const markup = `<img src=x onerror=alert(1)>`

// busyHost moves 1,000 records a second, and has markup wherever users' text goes.
func busyHost(started time.Time) view.Host {
	h := testHost()
	p := &h.Pipelines[0]
	h.Started, h.Version, p.Name, p.Records = started, "test", "orders"+markup, p.Answered.UnixMilli()-started.UnixMilli()
	for i := range int32(2000) {
		p.Streams = append(p.Streams, view.Stream{Topic: markup, Partition: i, End: int64(i), Lag: int64(i)})
	}
	p.Lanes = []view.Lane{{Name: "lake" + markup, Live: true, Open: true, ShedRows: 4321}}
	p.Waits = []view.Wait{{Part: "sink s", Reason: "a lock on " + markup, Since: started}}
	p.Tables = []view.Table{{Sink: "s", Contract: "orders", Refused: 77, Refusals: []view.Refusal{{Reason: "dq", Rule: markup, Records: 77}}}}
	return h
}

// go test -artifacts keeps the screenshots.
func TestSoakPage(t *testing.T) {
	started := time.Now()
	s := serve(t, Config{Network: "tcp", Address: "127.0.0.1:0", Token: token, Host: func() view.Host { return busyHost(started) }})
	b := newBrowser(t)
	b.resize(1100, "light")
	b.visit("http://" + s.Addr())
	b.shows("token needed")
	b.logIn("guess")
	b.shows("wrong token")
	b.logIn(token)
	b.shows("orders"+markup, markup+"/1999", "the first 50 of 2,001", "lake"+markup, "4,321", "a lock on "+markup, "dq\t"+markup+"\t77", "Records per second\n1,000")
	if n := b.eval("document.images.length"); n != 0.0 {
		t.Errorf("users' text became %v images", n)
	}
	if b.background(1100, "light") == b.background(375, "dark") {
		t.Error("the page is the same in the dark")
	}
	s.Close(t.Context())
	b.shows("no answer")
}

func (b *browser) logIn(token string) {
	b.eval(`document.querySelector("input").value = "` + token + `"; document.querySelector("button").click()`)
}

func (b *browser) resize(width int, scheme string) {
	b.call("Emulation.setDeviceMetricsOverride", params{"width": width, "height": 900, "deviceScaleFactor": 1, "mobile": width < 500})
	b.call("Emulation.setEmulatedMedia", params{"features": []params{{"name": "prefers-color-scheme", "value": scheme}}})
}

// background returns the page's color on a screen, which the page must fit.
func (b *browser) background(width int, scheme string) any {
	b.resize(width, scheme)
	b.must(os.WriteFile(filepath.Join(b.t.ArtifactDir(), scheme+".png"), b.call("Page.captureScreenshot", params{}).Data, 0o600))
	if got := b.eval("document.documentElement.scrollWidth").(float64); got > float64(width) {
		b.t.Errorf("the page is %v wide on a screen of %d", got, width)
	}
	return b.eval("getComputedStyle(document.body).backgroundColor")
}
