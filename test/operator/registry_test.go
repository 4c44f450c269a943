//go:build services

package operator

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/twg-io/twg/test/services/schemaregistry"
)

func TestAPartitionWaitsForTheRegistryAndTheOtherGoesOn(t *testing.T) {
	w, registry := newTypedWorld(t, "upsert", false), &schemaregistry.Fake{}
	server := httptest.NewServer(registry)
	defer server.Close()
	for _, kind := range []string{"long", "int"} {
		registry.Register("orders-value", schemaregistry.Schema{Text: fmt.Sprintf(`{"type":"record","name":"Order","fields":[{"name":"id","type":%q}]}`, kind)})
	}
	w.append("avro.hcl", fmt.Sprintf("registry \"r\" { url = %q }\n", server.URL)+
		"contract \"orders\" {\nformat = \"avro\"\nregistry = \"r\"\nversion = 1\nprimary_key = [\"id\"]\n}\npipeline \"p\" {\ncontract = \"orders\"\n"+w.blocks+"}\n")
	produce := func(partition int32, schema, id byte) {
		w.must(w.source.client.ProduceSync(t.Context(), &kgo.Record{Partition: partition, Value: []byte{0, 0, 0, 0, schema, 2 * id}}).FirstErr())
	}
	h := w.start("run", "avro.hcl")
	says := func(text string) { h.Eventually(text, func() bool { return strings.Contains(h.Said(), text) }) }
	holds := func(ids string) {
		h.Eventually(ids, func() bool { return w.ask("select array_agg(id order by id) from orders") == ids })
	}
	produce(0, 1, 1)
	holds("{1}")
	says("the registry's version 2")
	registry.FailWith(http.StatusServiceUnavailable)
	produce(0, 2, 2)
	produce(0, 1, 3)
	says("waiting for a schema")
	produce(1, 1, 4)
	holds("{1,4}")
	registry.FailWith(0)
	holds("{1,2,3,4}")
	h.Stop()
	w.wantAnswer("select count(*) from orders_refused", "0")
}
