package schemaregistry

import (
	"encoding/binary"
	"fmt"
	"net/http"
)

// GUID is the one that a Fake gives the schema with that id.
func GUID(id int) []byte { return binary.BigEndian.AppendUint32([]byte("twg fake id "), uint32(id)) }

func guidText(id int) string {
	return fmt.Sprintf("74776720-6661-6b65-2069-6420%08x", id)
}

func (f *Fake) byGUID(r *http.Request) any {
	for i, s := range f.schemas {
		if guidText(i+1) == r.PathValue("guid") {
			return s
		}
	}
	return failure{404, 40403, "Schema not found"}
}
