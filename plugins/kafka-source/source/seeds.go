package source

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/twg-io/twg/sdk"
)

// seeds are the configured brokers. The client asks its seeds in turn for as long as it lives, and
// loses up to half a minute at one that is silent, even if the cluster has long given that broker up.
// So it gets only those that answer, and a short-lived client, the scout, finds out which they are.
type seeds struct {
	access  []kgo.Opt
	inUse   []string // belongs to firstContact, then to watchSeeds
	doubted chan struct{}
}

var errClient = errors.New("the Kafka client refuses the settings")

func newSeeds(set *Settings) *seeds {
	return &seeds{access: set.access(), doubted: make(chan struct{}, 1)}
}

func (s *seeds) newClient(addresses []string, opts ...kgo.Opt) (*kgo.Client, error) {
	client, err := kgo.NewClient(append(slices.Concat(s.access, opts), kgo.SeedBrokers(addresses...))...)
	if err != nil {
		return nil, sdk.Errorf(sdk.KindFatal, "make client", "%w: %w", errClient, err)
	}
	return client, nil
}

// doubt says that a seed in use may have fallen silent.
func (s *seeds) doubt() { wake(s.doubted) }

// watchSeeds drops the seeds that fall silent, and takes back those that answer again.
func (r *reader) watchSeeds(ctx context.Context) {
	for len(r.set.Brokers) > 1 && r.awaitDoubt(ctx) {
		r.useSeeds(r.answeringSeeds(ctx)...)
		pause(ctx, min(metadataAttempt, r.set.MetadataMaxAge))
	}
}

func (r *reader) awaitDoubt(ctx context.Context) bool {
	var again <-chan time.Time
	if len(r.seeds.inUse) < len(r.set.Brokers) {
		again = time.After(r.set.MetadataMaxAge)
	}
	select {
	case <-ctx.Done():
	case <-r.seeds.doubted:
	case <-again:
	}
	return ctx.Err() == nil
}

// answeringSeeds returns all of them if none answers, since any may be the first to come back.
func (r *reader) answeringSeeds(ctx context.Context) (found []string) {
	scout, err := r.seeds.newClient(r.set.Brokers)
	if err != nil {
		return r.set.Brokers
	}
	defer scout.Close()
	for got := range rollCall(ctx, scout.SeedBrokers(), metadataAttempt) {
		if seed := r.set.Brokers[got.index]; got.err == nil {
			found = append(found, seed)
		} else if ctx.Err() == nil {
			r.warn("an address in brokers does not answer", seed, "address", seed, "error", got.err)
		}
	}
	if len(found) == 0 {
		return r.set.Brokers
	}
	return found
}

// useSeeds leaves the client alone if it can, since a change breaks off the requests to all seeds.
func (r *reader) useSeeds(addresses ...string) {
	addresses = slices.Sorted(slices.Values(addresses))
	if !slices.Equal(addresses, r.seeds.inUse) && r.client.UpdateSeedBrokers(addresses...) == nil {
		r.seeds.inUse = addresses
	}
}
