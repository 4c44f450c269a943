package source

import (
	"context"
	"errors"
	"iter"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
)

var errNoBrokers = errors.New("it answers, but knows of no running broker")

// scout finds out which addresses answer. While they stay the same it keeps its client, so
// that a login which is too slow for one attempt serves the next.
type scout struct {
	seeds     *seeds
	client    *kgo.Client
	addresses []string
}

func (s *seeds) newScout() *scout { return &scout{seeds: s} }

func (s *scout) close() {
	if s.client != nil {
		s.client.Close()
	}
}

func (s *scout) aimAt(addresses []string) (err error) {
	if s.client == nil || !slices.Equal(addresses, s.addresses) {
		s.close()
		s.addresses = addresses
		s.client, err = s.seeds.newClient(addresses)
	}
	return err
}

// reply is one broker's list of all brokers.
type reply struct {
	from       string
	advertised []string // sorted
	err        error
}

// askAll asks all addresses at once, so that a silent one holds up no other, and yields
// their replies as they come.
func (s *scout) askAll(ctx context.Context, addresses []string, within time.Duration) iter.Seq[reply] {
	return func(yield func(reply) bool) {
		if err := s.aimAt(addresses); err != nil {
			yield(reply{err: err})
			return
		}
		ctx, cancel := context.WithTimeout(ctx, within)
		defer cancel()
		replies := make(chan reply, len(addresses))
		for i, b := range s.client.SeedBrokers() {
			go func() {
				advertised, err := brokersKnownTo(ctx, b)
				replies <- reply{addresses[i], advertised, err}
			}()
		}
		for range addresses {
			if !yield(<-replies) {
				return
			}
		}
	}
}

func brokersKnownTo(ctx context.Context, b *kgo.Broker) (addresses []string, _ error) {
	resp, err := metadataRequest([]string{}).RequestWith(ctx, b)
	switch {
	case err != nil:
		return nil, err
	case len(resp.Brokers) == 0:
		return nil, errNoBrokers
	}
	for _, known := range resp.Brokers {
		addresses = append(addresses, address(known.Host, known.Port))
	}
	slices.Sort(addresses)
	return addresses, nil
}

// askAny returns the first reply that is no error.
func (s *scout) askAny(ctx context.Context, addresses []string, within time.Duration) (reply, error) {
	var errs brokerErrors
	for got := range s.askAll(ctx, addresses, within) {
		if got.err == nil {
			return got, nil
		}
		errs = append(errs, got.err)
	}
	return reply{}, errs
}

// brokerErrors has one error of each broker that was asked.
type brokerErrors []error

func (e brokerErrors) Unwrap() []error { return e }

func (e brokerErrors) Error() string {
	texts := make([]string, len(e))
	for i, err := range e {
		texts[i] = err.Error()
	}
	slices.Sort(texts)
	return strings.Join(slices.Compact(texts), "; ")
}

// allRefuse reports whether every broker has answered, and with a refusal.
func allRefuse(err error) bool {
	each, _ := errors.AsType[brokerErrors](err)
	return len(each) > 0 && !slices.ContainsFunc(each, func(err error) bool {
		_, answered := errors.AsType[*kerr.Error](err)
		return !answered || ruleFor(err).patience == forever
	})
}
