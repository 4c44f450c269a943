package schemas

import (
	"fmt"
	"testing"
	"time"
)

// withManyReferences registers a schema that takes 45 s to fetch.
func (w *world) withManyReferences(fields ...string) (header string) {
	var names []string
	for i := range 150 {
		names = append(names, fmt.Sprint("T", i))
		w.register(names[i], "", record(names[i]))
	}
	w.delay = 300 * time.Millisecond
	return w.register("s", "", record("R", fields...), names...)
}

func TestADistantSchemaWithManyReferencesArrivesAndIsRechecked(t *testing.T) {
	withPin(t, func(w *world) {
		w.expect(w.values(w.withManyReferences(idField)+"\x02"), "1 null")
		w.fake.Wipe()
		w.register("t-value", "", record("R", idField))
		w.withManyReferences(`{"name":"n","type":"long"}`)
		w.expect(w.recheck(), `registry "main" has given id 152 to another schema*`)
	})
}

func TestASilentRegistryIsReportedHoweverManyIDsWait(t *testing.T) {
	withPin(t, func(w *world) {
		var records []string
		for id := range 100 {
			records = append(records, header(id+2)+"\x02")
		}
		began := time.Now()
		w.delay = time.Hour
		if w.expect(w.values(records...), `waits: registry "main": schema *`); time.Since(began) > time.Minute {
			w.Errorf("it took %v", time.Since(began))
		}
	})
}

func TestSchemasThatOneRoundLeavesOutComeInTheNext(t *testing.T) {
	withPin(t, func(w *world) {
		var records, rows []string
		for i := range 20 {
			records, rows = append(records, w.register("s", "", record(fmt.Sprint("R", i), idField))+"\x02"), append(rows, "1 null")
		}
		w.delay = 9 * time.Second
		w.expect(w.values(records...), "waits: schema 19 has not been fetched yet")
		w.expect(w.values(records...), rows...)
	})
}
