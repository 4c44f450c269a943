package released

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/twg-io/twg/test/rig"
)

func TestKafkaExamples(t *testing.T) {
	each(t, func(t *testing.T, r *release) {
		for name, topics := range map[string][]string{"quickstart": {"earthquakes"}, "two-pipelines": {"orders", "clicks"}, "named-partitions": {"orders"}} {
			t.Run(name, func(t *testing.T) {
				w := newWorld(t)
				file := r.example(w, name, `["0-2", "7"]`, `["0"]`)
				for _, m := range r.upgrade() {
					want := w.produceTo(topics...)
					m.catchUp(w, file)
					for _, topic := range topics {
						m.holds(w, w.lake("out/"+topic), want)
					}
				}
			})
		}
	})
}

// A log that grows goes on where the programs before have left it.
func TestFilesExample(t *testing.T) {
	each(t, func(t *testing.T, r *release) {
		w := newWorld(t)
		file := r.example(w, "files", "/var/log/shop", "./shop")
		var events, prices []string
		for i, m := range r.upgrade() {
			events = append(events, fmt.Sprintf(`{"order":{"id":%d}}`, i))
			w.appendTo("shop/events.ndjson", []byte(events[i]+"\n"))
			prices = append(prices, fmt.Sprintf(`{"article":"a%d","price":"7"}`, i))
			w.appendTo(fmt.Sprintf("prices/%d.csv.gz", i), gzipped(t, fmt.Sprintf("article,price\na%d,7\n", i)))
			m.catchUp(w, file)
			m.holds(w, w.lake("out/events"), events)
			m.holds(w, w.lake("out/prices"), prices)
		}
	})
}

func (w *world) appendTo(name string, data []byte) {
	path := filepath.Join(w.dir, name)
	must(w.t, os.MkdirAll(filepath.Dir(path), 0o755))
	f, err := os.OpenFile(path, os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o644)
	must(w.t, err)
	defer f.Close()
	_, err = f.Write(data)
	must(w.t, err)
}

func gzipped(t *testing.T, text string) []byte {
	var b bytes.Buffer
	z := gzip.NewWriter(&b)
	fmt.Fprint(z, text)
	must(t, z.Close())
	return b.Bytes()
}

// Peers that were written against the release are understood.
func TestSocketsExample(t *testing.T) {
	each(t, func(t *testing.T, r *release) {
		w := newWorld(t)
		file := r.example(w, "sockets", "127.0.0.1:9400", "unix:"+w.dir+"/sensors.sock", "/run/twg", w.dir, "  source ", "  max_ack_delay = \"50ms\"\n  source ")
		var want []string
		for i, m := range r.upgrade() {
			want = append(want, fmt.Sprint(i))
			h := m.start(w, nil, file)
			sensor := w.dial(h, "sensors.sock")
			if line, err := bufio.NewReader(sensor).ReadString('\n'); line != fmt.Sprintf("RESUME sensors %d\n", i) {
				r.broken(t, m.promise, "a peer is greeted with %q, %v", line, err)
			}
			fmt.Fprintf(sensor, "OK %d\n\x00\x00\x00\x01%[1]d", i)
			fmt.Fprintln(w.dial(h, "syslog.sock"), i)
			h.Eventually(m.promise, func() bool { return len(w.lake("out/sensors")) > i && len(w.lake("out/syslog")) > i })
			h.Stop()
			m.holds(w, w.lake("out/sensors"), want)
			m.holds(w, w.lake("out/syslog"), want)
		}
	})
}

func (w *world) dial(h *rig.Host, socket string) (conn net.Conn) {
	h.Eventually(socket, func() bool {
		conn, _ = net.Dial("unix", filepath.Join(w.dir, socket))
		return conn != nil
	})
	w.t.Cleanup(func() { conn.Close() })
	return conn
}

const copiedSinks = `pipeline "orders" {
  source "kafka-source" {
    config {
      brokers = [%q]
      topics  = ["orders"]
      group   = "twg-orders"
    }
  }
  %s
    config { path = "out.jsonl" }
  }
}
`

const flushingSink = `sink "parquet" "raw" {
    role    = "primary-raw"
    durable = true
    config { dir = "raw" }
  }
  sink "jsonl-later" "out" {
    role    = "secondary"
    durable = false`

// The example sinks stand for those that people have written with the sdk.
func TestExampleSinks(t *testing.T) {
	each(t, func(t *testing.T, r *release) {
		for sink, head := range map[string]string{"jsonl": `sink "jsonl" "out" {`, "jsonl-later": flushingSink} {
			w := newWorld(t)
			file := w.file(sink, fmt.Sprintf(copiedSinks, w.broker.ListenAddrs()[0], head))
			for _, m := range r.upgrade() {
				w.produce(10)
				m.catchUp(w, file)
				text, err := os.ReadFile(filepath.Join(w.dir, "out.jsonl"))
				if n := strings.Count(string(text), "}\n"); n != w.made {
					r.broken(t, m.promise, "%s has %d of %d records: %v", sink, n, w.made, err)
				}
			}
		}
	})
}
