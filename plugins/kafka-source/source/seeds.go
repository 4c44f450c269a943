package source

import (
	"context"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/twg-io/twg/plugins/kafka-source/login"
	"github.com/twg-io/twg/sdk"
)

// seeds are the configured brokers. The client asks its seeds in turn for as long as it lives, and
// loses up to half a minute at one that is silent, even if the cluster has long given that broker up.
// So it gets only those that answer, after a beginning with the broker that firstContact has found.
type seeds struct {
	access  []kgo.Opt
	all     []string // sorted
	inUse   []string // sorted; belongs to firstContact, then to watchSeeds
	brokers []int32  // the cluster's; belongs to watchMetadata
	doubted chan struct{}
}

func newSeeds(set *Settings, logins *login.Watch) *seeds {
	return &seeds{access: set.access(logins), all: slices.Sorted(slices.Values(set.Brokers)), doubted: make(chan struct{}, 1)}
}

func (s *seeds) newClient(addresses []string, opts ...kgo.Opt) (*kgo.Client, error) {
	client, err := kgo.NewClient(append(slices.Concat(s.access, opts), kgo.SeedBrokers(addresses...))...)
	if err != nil {
		return nil, sdk.Errorf(sdk.KindFatal, "make client", "%w", err)
	}
	return client, nil
}

// doubt says that a seed in use may have fallen silent.
func (s *seeds) doubt() { wake(s.doubted) }

// noteBrokers doubts the seeds when a broker has left, before a request waits for one.
func (s *seeds) noteBrokers(now []int32) {
	if slices.ContainsFunc(s.brokers, func(id int32) bool { return !slices.Contains(now, id) }) {
		s.doubt()
	}
	s.brokers = now
}

// watchSeeds drops the seeds that fall silent, and takes back those that answer again.
func (r *reader) watchSeeds(ctx context.Context) {
	for r.awaitDoubt(ctx) {
		r.useSeeds(r.answeringSeeds(ctx))
		pause(ctx, min(metadataAttempt, r.set.MetadataMaxAge))
	}
}

func (r *reader) awaitDoubt(ctx context.Context) bool {
	var again <-chan time.Time
	if !slices.Equal(r.seeds.inUse, r.seeds.all) {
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
	if len(r.seeds.all) == 1 {
		return r.seeds.all
	}
	scout := r.seeds.newScout()
	defer scout.close()
	for got := range scout.askAll(ctx, r.seeds.all, metadataAttempt) {
		if got.err == nil {
			found = append(found, got.from)
		} else if ctx.Err() == nil {
			r.warn("an address in brokers does not answer", got.from, "address", got.from, "error", explain(r.blame(got.err)))
		}
	}
	if len(found) == 0 {
		return r.seeds.all
	}
	slices.Sort(found)
	return found
}

// useSeeds leaves the client alone if it can, since a change breaks off the requests to all seeds.
func (r *reader) useSeeds(addresses []string) {
	if !slices.Equal(addresses, r.seeds.inUse) && r.client.UpdateSeedBrokers(addresses...) == nil {
		r.seeds.inUse = addresses
	}
}
