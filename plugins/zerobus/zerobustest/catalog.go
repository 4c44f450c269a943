package zerobustest

import (
	"cmp"
	"encoding/json"
	"net/http"
	"strings"

	"github.com/twg-io/twg/plugins/zerobus/delta"
)

type object = map[string]any

func (s *Server) routes() http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("POST /oidc/v1/token", s.issueToken)
	mux.HandleFunc("GET /api/2.1/unity-catalog/tables/{name}", s.describeTable)
	return mux
}

func answer(w http.ResponseWriter, body object) {
	w.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(w).Encode(body) // the client may be gone
}

func (s *Server) describeTable(w http.ResponseWriter, r *http.Request) {
	switch columns, _ := s.lookUp(r.PathValue("name")); {
	case s.authorize(r.Header.Get("Authorization"), catalogScope) != nil:
		http.Error(w, `{"error_code":"UNAUTHENTICATED"}`, http.StatusUnauthorized)
	case columns == nil:
		http.Error(w, `{"error_code":"TABLE_DOES_NOT_EXIST"}`, http.StatusNotFound)
	default:
		answer(w, catalogTable(r.PathValue("name"), columns))
	}
}

func catalogTable(fullName string, columns []delta.Column) object {
	catalog, rest, _ := strings.Cut(fullName, ".")
	schema, name, _ := strings.Cut(rest, ".")
	return object{"full_name": fullName, "catalog_name": catalog, "schema_name": schema, "name": name, "table_type": "MANAGED", "columns": catalogColumns(columns)}
}

func catalogColumns(columns []delta.Column) (out []object) {
	for i, field := range sparkFields(columns) {
		c := columns[i]
		text, _ := json.Marshal(field) // strings and bools cannot fail
		out = append(out, object{"name": c.Name, "position": c.Position, "nullable": !c.NotNull,
			"type_name": cmp.Or(catalogNames[c.Type.Kind], c.Type.Kind), "type_text": typeText(c.Type), "type_json": string(text)})
	}
	return out
}

var catalogNames = map[delta.Kind]delta.Kind{delta.Byte: "BYTE", delta.Short: "SHORT", delta.Long: "LONG"}

func typeText(t delta.Type) string {
	switch t.Kind {
	case delta.Array:
		return "array<" + typeText(*t.Elem) + ">"
	case delta.Map:
		return "map<" + typeText(*t.Key) + "," + typeText(*t.Elem) + ">"
	case delta.Struct:
		fields := make([]string, len(t.Fields))
		for i, f := range t.Fields {
			fields[i] = f.Name + ":" + typeText(f.Type)
		}
		return "struct<" + strings.Join(fields, ",") + ">"
	}
	return strings.ToLower(t.String())
}

func sparkFields(columns []delta.Column) (out []object) {
	for _, c := range columns {
		out = append(out, object{"name": c.Name, "type": sparkType(c.Type), "nullable": !c.NotNull, "metadata": object{}})
	}
	return out
}

var sparkNames = map[delta.Kind]string{delta.Byte: "byte", delta.Short: "short", delta.Int: "integer", delta.Long: "long"}

func sparkType(t delta.Type) any {
	switch t.Kind {
	case delta.Array:
		return object{"type": "array", "elementType": sparkType(*t.Elem), "containsNull": true}
	case delta.Map:
		return object{"type": "map", "keyType": sparkType(*t.Key), "valueType": sparkType(*t.Elem), "valueContainsNull": true}
	case delta.Struct:
		return object{"type": "struct", "fields": sparkFields(t.Fields)}
	}
	return cmp.Or(sparkNames[t.Kind], strings.ToLower(t.String()))
}
