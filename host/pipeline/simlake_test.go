package pipeline

import (
	"bytes"
	"errors"
	"math/rand/v2"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/parquet-go/parquet-go"

	"github.com/twg-io/twg/plugins/parquet/disk"
	"github.com/twg-io/twg/plugins/parquet/footer"
	"github.com/twg-io/twg/plugins/parquet/rawfile"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// simLake is raw in a world whose sink is the real Parquet sink: a directory that
// fails now and then. The model learns what raw holds from the files alone.
type simLake struct {
	mem   *disk.Mem
	sound atomic.Bool     // the disk does not fail
	read  map[string]bool // guarded by the world's lock

	mu   sync.Mutex
	dice *rand.Rand
}

func newLake(seed uint64) *simLake {
	l := &simLake{mem: disk.NewMem(), read: map[string]bool{}, dice: rand.New(rand.NewPCG(seed, 2))}
	l.mem.Fail = l.fail
	return l
}

func (l *simLake) fail(_, _ string) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if !l.sound.Load() && l.dice.IntN(300) == 0 {
		return errors.New("input/output error")
	}
	return nil
}

// list never fails: faults are for the sink.
func (l *simLake) list() []string {
	defer l.sound.Store(l.sound.Swap(true))
	names, err := l.mem.Dir().List()
	if err != nil {
		panic(err)
	}
	return names
}

// readLake adds the files that have become visible to the model. The lock is held.
func (s *sim) readLake() {
	if s.lake == nil {
		return
	}
	for _, name := range s.lake.list() {
		if !strings.HasSuffix(name, ".parquet") || s.lake.read[name] {
			continue
		}
		s.lake.read[name] = true
		file := bytes.NewReader(s.lake.mem.Bytes(name))
		if err := errors.Join(s.readRows(file), s.readFooter(file)); err != nil {
			s.wrong("INV7: %s is visible and not complete: %v", name, err)
		}
	}
}

func (s *sim) readRows(file *bytes.Reader) error {
	rows, err := parquet.Read[rawfile.Row](file, file.Size())
	for _, r := range rows {
		p := s.byKey[sdk.Stream{Cluster: r.Cluster, Topic: r.Topic, Incarnation: r.Incarnation, Partition: r.Partition}]
		p.put(&p.rows, r.Position, p.has(p.rows, r.Position)+1)
	}
	return err
}

func (s *sim) readFooter(file *bytes.Reader) error {
	foot, err := footer.Read(file, file.Size())
	if err != nil {
		return err
	}
	for _, span := range foot.Spans {
		s.byKey[span.Stream].cov.AddHeld(span.Interval)
	}
	for _, v := range foot.Voids {
		s.void(s.byKey[v.Stream], v.Void)
	}
	return nil
}

// cutLake ends all hosts with their machine, and reads what the disk has kept. The
// lock is held.
func (s *sim) cutLake() {
	for len(s.hosts) > 0 {
		s.hosts[0].kill("power cut")
	}
	s.lake.mem.PowerCut(func(string) bool { return s.roll("disk", 2) == 0 })
	clear(s.lake.read)
	for _, p := range s.streams {
		p.cov, p.rows = coverage.Set{}, nil
	}
	s.readLake()
}
