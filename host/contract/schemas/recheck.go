package schemas

import (
	"cmp"
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twg-io/twg/host/contract/registry"
	"github.com/twg-io/twg/host/contract/spec"
)

// A registry that is rebuilt or restored gives out ids a second time. A record does not
// say which of the two schemas wrote it, and both may decode it, so it has to wait.

// rechecksAtOnce bounds the ids that one Recheck asks a registry for.
const rechecksAtOnce = 32

// issued is the schema that an id has stood for since twg started.
type issued struct {
	*schema
	id registry.ID
	// dispute is set while the registry gives the id to another schema.
	dispute atomic.Pointer[error]

	mu sync.Mutex
	// first is what answers are compared with. For a pin it is the answer at the start, if there
	// is one: the subject may be an alias into a context with other ids.
	first     *schema
	confirmed time.Time
}

func (s *issued) objection() error {
	if err := s.dispute.Load(); err != nil {
		return *err
	}
	return nil
}

// Recheck asks for the next few known ids again, and describes those that have got
// another schema. Their records wait until the first one is back.
func (l *Loaded) Recheck(ctx context.Context) (disputes []error) {
	for _, c := range l.catalogs {
		c.recheckSome(ctx, c.numbered())
		disputes = append(disputes, c.disputes()...)
	}
	return disputes
}

func (c *catalog) disputes() (all []error) {
	for _, s := range c.numbered() {
		if err := s.objection(); err != nil {
			all = append(all, err)
		}
	}
	return all
}

// numbered leaves out GUIDs, which are made from their schemas.
func (c *catalog) numbered() (known []*issued) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, id := range c.order {
		if s := c.entries[id].schema; s != nil && id.IsNumber() {
			known = append(known, s)
		}
	}
	return known
}

func (c *catalog) recheckSome(ctx context.Context, known []*issued) {
	began := time.Now()
	for n := 0; n < min(len(known), rechecksAtOnce) && time.Since(began) < askFor && ctx.Err() == nil; n++ {
		c.recheck(ctx, known[c.rechecks.Add(1)%uint64(len(known))])
	}
}

// recheck changes nothing without an answer: records outlive the deletion of their schema.
func (c *catalog) recheck(ctx context.Context, s *issued) {
	found, err := c.client.ByID(ctx, s.id)
	if err != nil {
		s.unanswered()
		return
	}
	switch now, err := parseRegistered(ctx, found, c.choice); {
	case ctx.Err() != nil:
	case err != nil:
		s.compare(&schema{}, c.client)
	default:
		s.compare(now, c.client)
	}
}

func (s *issued) unanswered() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.first = cmp.Or(s.first, s.schema)
}

func (s *issued) compare(now *schema, from fmt.Stringer) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.first = cmp.Or(s.first, now); s.first.meansSameAs(now) {
		s.confirmed = time.Now()
		s.dispute.Store(nil)
		return
	}
	s.dispute.Store(new(fmt.Errorf("%s has given id %s to another schema, so rows made since %s may be wrong. "+
		"Restore the registry's ids; any twg that starts before that reads all records with that id by the new schema", from, s.id, s.confirmed.UTC().Format(time.RFC3339))))
}

// meansSameAs reports whether both read a record as the same values. The zero schema reads none.
func (s *schema) meansSameAs(other *schema) bool {
	switch {
	case s.format != other.format:
		return false
	case s.format == spec.Avro:
		return s.avro.Covers(other.avro) && other.avro.Covers(s.avro)
	case s.format == spec.Protobuf:
		return s.protobuf.MeansSameAs(other.protobuf)
	}
	return true
}
