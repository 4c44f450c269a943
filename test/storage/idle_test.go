//go:build services

package storage

import (
	"path/filepath"

	"github.com/twmb/franz-go/pkg/kadm"

	"github.com/twg-io/twg/host/pipeline"
	"github.com/twg-io/twg/sdk"
)

// idlers are groups that stand at 150, the log's end, without having read up to there.
type idlers struct {
	stopped map[string]store
	running *host
}

func beginAtTheEnd(p *topic) idlers {
	lake := func() store { return directory(filepath.Join(p.t.TempDir(), "lake")) }
	stopped := map[string]store{"latest": newDatabase(p.t), "by-hand": lake(), "reset-twice": lake()}
	p.fromLatest("latest").catchUp(stopped["latest"])

	p.as("by-hand").setOffset(150)
	p.as("by-hand").catchUp(stopped["by-hand"])

	twice, s := p.as("reset-twice"), stopped["reset-twice"]
	stream := twice.catchUp(s)
	resetTo(p.t, s, stream, 150)
	resetTo(p.t, s, stream, 150)
	twice.catchUp(s)

	h := run(p.t, p.fromLatest("latest-running"), lake(), nil)
	h.until("the log's end", func() bool { s := h.pipe.Status().Streams; return len(s) == 1 && s[0].End == 150 })
	return idlers{stopped, h}
}

func (p *topic) fromLatest(group string) *topic {
	q := p.as(group)
	q.start = "latest"
	return q
}

// catchUp runs a pipeline that ends as soon as it can.
func (p *topic) catchUp(s store) sdk.Stream {
	h := run(p.t, p, s, func(cfg *pipeline.Config) { cfg.UntilCaughtUp = true })
	if err := h.ended(); err != nil {
		p.t.Fatal(err)
	}
	return h.pipe.Status().Streams[0].Stream
}

func (p *topic) setOffset(position int64) {
	var offsets kadm.Offsets
	offsets.AddOffset(p.name, 0, position, -1)
	if err := p.admin.CommitAllOffsets(p.t.Context(), p.group, offsets); err != nil {
		p.t.Fatal(err)
	}
}
