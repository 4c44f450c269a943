package schemas

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twg-io/twg/host/contract/registry"
	"github.com/twg-io/twg/host/contract/value"
)

const (
	// patience is how long a registry must deny an id before records are refused: a
	// replica may learn of a schema after the first record has arrived.
	patience = time.Minute
	// verdictLife is how long they are refused without asking again.
	verdictLife = time.Minute
	// A catalog holds this much text, counting a minimum for each entry.
	catalogBytes, entryBytes = 32 << 20, 1 << 10
)

// catalog has the schemas of one registry that records have named so far.
type catalog struct {
	client   *registry.Client
	choice   registry.Choice
	rechecks atomic.Uint64

	mu      sync.Mutex
	entries map[registry.ID]entry
	// order has the ids, oldest first.
	order []registry.ID
	bytes int
}

type entry struct {
	schema *issued
	// verdict refuses records until it expires.
	verdict      error
	expires      time.Time
	missingSince time.Time
}

func (e entry) size() int {
	if e.schema == nil {
		return entryBytes
	}
	return entryBytes + e.schema.digest.bytes
}

// unknownID is the error that Fetch resolves.
type unknownID struct {
	in *catalog
	id registry.ID
}

func (u unknownID) Error() string { return fmt.Sprintf("schema %s has not been fetched yet", u.id) }
func (u unknownID) Unwrap() error { return value.ErrPending }

// noSchema makes an error a value.ErrNoSchema.
type noSchema struct{ error }

func (noSchema) Is(target error) bool { return target == value.ErrNoSchema }

// lookup does no I/O.
func (c *catalog) lookup(id registry.ID) (*issued, error) {
	if e := c.get(id); e.schema != nil && e.schema.objection() == nil || time.Now().Before(e.expires) {
		return e.schema, e.verdict
	}
	return nil, unknownID{c, id}
}

// fetch returns nil if lookup has an answer now.
func (c *catalog) fetch(ctx context.Context, id registry.ID) error {
	if _, err := c.lookup(id); !errors.Is(err, value.ErrPending) {
		return nil
	}
	if disputed := c.get(id).schema; disputed != nil {
		c.recheck(ctx, disputed)
		return disputed.objection()
	}
	if disputes := c.disputes(); id.IsNumber() && len(disputes) > 0 {
		return fmt.Errorf("schema %s is in doubt too: %w", id, disputes[0])
	}
	return c.learn(ctx, id)
}

func (c *catalog) learn(ctx context.Context, id registry.ID) error {
	found, err := c.client.ByID(ctx, id)
	if errors.Is(err, registry.ErrNotFound) {
		return c.missing(id, err)
	}
	if err != nil {
		return err
	}
	switch s, err := parseRegistered(ctx, found, c.choice); {
	case err == nil:
		c.put(id, entry{schema: &issued{schema: s, id: id, first: s, confirmed: time.Now()}})
	case ctx.Err() != nil:
		return ctx.Err()
	default:
		c.put(id, entry{verdict: noSchema{fmt.Errorf("schema %s is invalid: %w", id, err)}, expires: time.Now().Add(verdictLife)})
	}
	return nil
}

func (c *catalog) missing(id registry.ID, answer error) error {
	since := c.get(id).missingSince
	if since.IsZero() {
		since = time.Now()
		c.put(id, entry{missingSince: since})
	}
	if time.Since(since) < patience {
		return fmt.Errorf("%w; its records are refused if that lasts for a minute", answer)
	}
	if isPlausible(id) {
		answer = noSchema{answer}
	}
	c.put(id, entry{missingSince: since, verdict: answer, expires: time.Now().Add(verdictLife)})
	return nil
}

func (c *catalog) get(id registry.ID) entry {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.entries[id]
}

func (c *catalog) put(id registry.ID, e entry) {
	c.mu.Lock()
	defer c.mu.Unlock()
	switch old, ok := c.entries[id]; {
	case old.schema != nil:
		return
	case ok:
		c.bytes -= old.size()
	default:
		c.order = append(c.order, id)
	}
	c.entries[id] = e
	for c.bytes += e.size(); c.bytes > catalogBytes; c.order = c.order[1:] {
		c.bytes -= c.entries[c.order[0]].size()
		delete(c.entries, c.order[0])
	}
}
