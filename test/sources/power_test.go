//go:build power

package sources

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/parquet-go/parquet-go"

	"github.com/twg-io/twg/test/faults/verify"
	"github.com/twg-io/twg/test/rig"
)

const powerCuts = 40

// The peer forgets what it was told is durable, so a sync that is missing loses records for good.
func TestPowerCuts(t *testing.T) {
	for _, kind := range []string{"ext4", "xfs", "btrfs"} {
		t.Run(kind, func(t *testing.T) {
			m, rnd := newMachine(t, kind), seed(t)
			for range powerCuts {
				m.liveAndDie(rnd)
			}
			m.catchUp()
			m.peer.wantEachOnce(t, "raw", rows(t, m.lake(0)))
			m.peer.wantEachOnce(t, "copy", rows(t, m.lake(1)))
			m.peer.wantEachOnce(t, "typed", typedRows(t, m.lake(2)))
		})
	}
}

// machine has a volume for each sink. On a shared one, each sink's syncs would cover for the others.
type machine struct {
	t       *testing.T
	peer    *peer
	volumes []*volume
	file    string
}

func newMachine(t *testing.T, kind string) *machine {
	m := &machine{t, startPeer(t), []*volume{newVolume(t, kind), newVolume(t, kind), newVolume(t, kind)}, filepath.Join(t.TempDir(), "p.hcl")}
	text := fmt.Appendf(nil, threeLakes, m.peer.source(), m.lake(0), m.lake(1), m.lake(2))
	if err := os.WriteFile(m.file, text, 0o644); err != nil {
		t.Fatal(err)
	}
	return m
}

func (m *machine) lake(i int) string { return filepath.Join(m.volumes[i].dir, "new", "lake") }

// liveAndDie may first kill a host, whose successor then finds files that nobody has synced.
func (m *machine) liveAndDie(rnd *rand.Rand) {
	if rnd.IntN(3) == 0 {
		m.work(rnd).KillAll()
	}
	h := m.work(rnd)
	for _, v := range m.volumes {
		v.cutPower()
	}
	h.KillAll()
	for _, v := range m.volumes {
		v.reboot()
	}
}

// work runs a host until a random moment, mostly one after it has confirmed something.
func (m *machine) work(rnd *rand.Rand) *rig.Host {
	h := start(m.t, m.file)
	if rnd.IntN(4) > 0 {
		var next int64
		m.peer.get(func() { next = m.peer.last + 1 })
		m.peer.awaitDurable(m.t, h, next)
	}
	select {
	case <-time.After(time.Duration(rnd.IntN(600)) * time.Millisecond):
	case <-h.Done:
		m.t.Fatalf("twg ended by itself\n%s", h.Said())
	}
	m.wantNoAlarm(h)
	return h
}

// wantNoAlarm notices a secondary that has lost what it had confirmed, which a rebuild would hide.
func (m *machine) wantNoAlarm(h *rig.Host) {
	if said := h.Said(); strings.Contains(said, "level=ERROR") {
		m.t.Fatal(said)
	}
}

func (m *machine) catchUp() {
	h := start(m.t, m.file)
	m.peer.finish(m.t, h)
	h.Stop()
	m.wantNoAlarm(h)
	start(m.t, "--until-caught-up", m.file).Wait()
}

func typedRows(t *testing.T, lake string) (out []verify.Row) {
	type row struct {
		Position int64  `parquet:"_twg_position,optional"`
		Line     string `parquet:"line,optional"`
	}
	paths, _ := filepath.Glob(filepath.Join(lake, "*.parquet"))
	for _, path := range paths {
		rows, err := parquet.ReadFile[row](path)
		if err != nil {
			t.Fatal(path, err)
		}
		for _, r := range rows {
			out = append(out, verify.Row{Record: verify.Record{Place: verify.Place{Position: r.Position}, Value: []byte(r.Line)}})
		}
	}
	return out
}

const threeLakes = `contract "lines" {
  format = "string"
  column "line" {
    type = "string"
    from = "value"
  }
}

pipeline "p" {
  contract = "lines"
  %s
  sink "parquet" "raw" {
    role    = "primary-raw"
    durable = true
    config {
      dir               = %q
      max_file_age      = "30ms"
      merge_after_files = 5
    }
  }
  sink "parquet" "copy" {
    role = "secondary"
    config {
      dir               = %q
      max_file_age      = "40ms"
      merge_after_files = 4
    }
  }
  sink "parquet" "typed" {
    role = "secondary"
    config {
      dir               = %q
      mode              = "append"
      max_file_age      = "50ms"
      merge_after_files = 3
    }
  }
  recovery {
    interval  = "100ms"
    lease_ttl = "2s"
  }
}
`
