package main

import (
	"fmt"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/twg-io/twg/plugins/zerobus/zerobustest"
	"github.com/twg-io/twg/test/faults/verify"
)

// inFlightFor is how long after its commit a copy of a record may still arrive, from
// the buffers of a connection whose client has died.
const inFlightFor = 3 * time.Second

// logWatch is the watcher's place in the log of the fake Zerobus server. The log's size
// stands for the number of files. That sink may repeat only what is in flight.
type logWatch struct {
	reading sync.Mutex // not the watcher's, which a commit waits for
	offset  int64
	late    verify.Findings
}

func readDelta(dir string, from int64, each func(end int, rows []verify.Row)) (int64, error) {
	return zerobustest.ReadLog(dir, deltaTable, from, func(e zerobustest.Entry) error {
		stored, err := e.Rows()
		var rows []verify.Row
		for _, row := range stored {
			rows = append(rows, deltaRow(row.Raw()))
		}
		each(int(e.End), rows)
		return err
	})
}

func deltaRow(r zerobustest.RawRow) verify.Row {
	record := verify.Record{Place: verify.Place{Partition: r.Partition, Position: r.Position}, TimestampMS: r.TimestampMS, Key: r.Key, Value: r.Value}
	for _, h := range r.Headers {
		record.Headers = append(record.Headers, verify.Header{Name: string(h.Name), Value: h.Value})
	}
	return verify.Row{Record: record, Cluster: r.Cluster, Topic: r.Topic, Incarnation: r.Incarnation, ID: r.ID}
}

func logSize(dir string) int {
	info, err := os.Stat(zerobustest.LogPath(dir, deltaTable))
	if err != nil {
		return 0
	}
	return int(info.Size())
}

// readNewEntries leaves errors to readLog, which meets them again.
func (w *watcher) readNewEntries() {
	w.log.reading.Lock()
	defer w.log.reading.Unlock()
	w.log.offset, _ = readDelta(w.dir, w.log.offset, w.noteEntry)
}

func (w *watcher) noteEntry(end int, rows []verify.Row) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.next = end
	for _, row := range rows {
		if _, again := w.seen[row.Place]; !again {
			w.seen[row.Place] = w.next
		} else if w.committedLongAgo(row.Place) {
			w.log.late.Add("%s came again before byte %d, long after it was committed", row.Place, w.next)
		}
	}
}

func (w *watcher) committedLongAgo(p verify.Place) bool {
	before := time.Since(w.begun) - inFlightFor
	return slices.ContainsFunc(w.samples, func(s verify.Sample) bool {
		return s.Why == whyNow && s.At < before && p.Position < s.Committed[p.Partition]
	})
}

// readLog compares every row, and counts as duplicated only what was not in flight.
func (r *run) readLog(v *verdict) {
	if _, err := readDelta(r.files, 0, func(_ int, rows []verify.Row) { v.rows.Add(deltaTable, rows) }); err != nil {
		r.problem("harness", "%v", err)
	}
	r.watch.readNewEntries()
	r.watch.mu.Lock()
	defer r.watch.mu.Unlock()
	late, all := r.watch.log.late, &v.rows.Duplicated
	fmt.Fprintf(r.out, "%d rows were in flight and came again\n", all.Count-late.Count)
	all.Count, all.First = late.Count, late.First
}
