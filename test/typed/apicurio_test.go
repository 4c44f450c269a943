//go:build services && soak

package typed

import (
	"testing"

	"github.com/twg-io/twg/test/services/schemaregistry"
)

func TestSoakWithARealRegistry(t *testing.T) {
	apicurio, err := schemaregistry.StartApicurio(t.Context(), t.TempDir())
	must(t, err)
	t.Cleanup(apicurio.Kill)
	startServers(t, apicurio.URL).run(t, withRegistry)
}
