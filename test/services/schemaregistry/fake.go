// Package schemaregistry gives tests a registry with Confluent's API: a fake, or Apicurio.
package schemaregistry

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"reflect"
	"slices"
	"strconv"
	"sync"
)

// Schema is what is registered. An empty Type means Avro.
type Schema struct {
	Type       string      `json:"schemaType,omitempty"`
	Text       string      `json:"schema"`
	References []Reference `json:"references,omitempty"`
}

// Reference names a schema that another one uses.
type Reference struct {
	Name    string `json:"name"`
	Subject string `json:"subject"`
	Version int    `json:"version"`
}

// Fake is a handler for a server, and a transport that needs none. It checks no
// schema. Its zero value is empty and ready.
type Fake struct {
	mu       sync.Mutex
	schemas  []Schema
	subjects map[string][]int
	failWith int
	failed   int
}

// Register returns the schema's id.
func (f *Fake) Register(subject string, s Schema) int {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.register(subject, s)
}

func (f *Fake) register(subject string, s Schema) int {
	if f.id(s) == 0 {
		f.schemas = append(f.schemas, s)
	}
	if f.subjects == nil {
		f.subjects = map[string][]int{}
	}
	if !slices.Contains(f.subjects[subject], f.id(s)) {
		f.subjects[subject] = append(f.subjects[subject], f.id(s))
	}
	return f.id(s)
}

func (f *Fake) id(s Schema) int {
	return 1 + slices.IndexFunc(f.schemas, func(other Schema) bool { return reflect.DeepEqual(s, other) })
}

// Wipe forgets all schemas, so their ids are given out again.
func (f *Fake) Wipe() {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.schemas, f.subjects = nil, nil
}

// FailWith answers every request with a status, as a proxy would. Zero ends that.
func (f *Fake) FailWith(status int) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.failWith = status
}

// Failed counts the requests that were answered so.
func (f *Fake) Failed() int {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.failed
}

func (f *Fake) RoundTrip(r *http.Request) (*http.Response, error) {
	w := httptest.NewRecorder()
	f.ServeHTTP(w, httptest.NewRequest(r.Method, r.URL.String(), r.Body))
	return w.Result(), nil
}

func (f *Fake) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.failWith != 0 {
		f.failed++
		http.Error(w, http.StatusText(f.failWith), f.failWith)
		return
	}
	mux := http.NewServeMux()
	mux.Handle("GET /schemas/ids/{id}", route(f.byID))
	mux.Handle("GET /schemas/guids/{guid}", route(f.byGUID))
	mux.Handle("GET /subjects/{subject}/versions/{version}", route(f.byVersion))
	mux.Handle("POST /subjects/{subject}/versions", route(f.post))
	mux.Handle("POST /subjects/{subject}", route(f.post))
	mux.Handle("/", route(func(*http.Request) any { return failure{404, 404, "HTTP 404 Not Found"} }))
	mux.ServeHTTP(w, r)
}

type route func(*http.Request) any

type failure struct {
	status  int
	Code    int    `json:"error_code"`
	Message string `json:"message"`
}

func (answer route) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body := answer(r)
	w.Header().Set("Content-Type", "application/vnd.schemaregistry.v1+json")
	if f, ok := body.(failure); ok {
		w.WriteHeader(f.status)
	}
	_ = json.NewEncoder(w).Encode(body) // the client may be gone
}

func (f *Fake) byID(r *http.Request) any {
	id, _ := strconv.Atoi(r.PathValue("id"))
	if id < 1 || id > len(f.schemas) {
		return failure{404, 40403, "Schema not found"}
	}
	return f.schemas[id-1]
}

func (f *Fake) byVersion(r *http.Request) any {
	subject := r.PathValue("subject")
	version, _ := strconv.Atoi(r.PathValue("version"))
	if r.PathValue("version") == "latest" {
		version = len(f.subjects[subject])
	}
	return f.version(subject, version)
}

func (f *Fake) version(subject string, version int) any {
	ids := f.subjects[subject]
	switch {
	case ids == nil:
		return failure{404, 40401, "Subject not found"}
	case version < 1 || version > len(ids):
		return failure{404, 40402, "Version not found"}
	}
	return struct {
		Subject string `json:"subject"`
		Version int    `json:"version"`
		ID      int    `json:"id"`
		GUID    string `json:"guid"`
		Schema
	}{subject, version, ids[version-1], guidText(ids[version-1]), f.schemas[ids[version-1]-1]}
}

// post registers a schema, also where a serializer only asks for its version.
func (f *Fake) post(r *http.Request) any {
	var s Schema
	if err := json.NewDecoder(r.Body).Decode(&s); err != nil {
		return failure{422, 42201, err.Error()}
	}
	subject := r.PathValue("subject")
	id := f.register(subject, s)
	return f.version(subject, 1+slices.Index(f.subjects[subject], id))
}
