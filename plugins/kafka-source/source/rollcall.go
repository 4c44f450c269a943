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
	"github.com/twmb/franz-go/pkg/kmsg"
)

var errNoBrokers = errors.New("it answers, but knows of no running broker")

// reply is one broker's list of all brokers.
type reply struct {
	index int // among those that were asked
	named []kmsg.MetadataResponseBroker
	err   error
}

// rollCall asks all brokers at once, so that a silent one holds up no other, and yields
// their replies as they come.
func rollCall(ctx context.Context, brokers []*kgo.Broker, within time.Duration) iter.Seq[reply] {
	return func(yield func(reply) bool) {
		ctx, cancel := context.WithTimeout(ctx, within)
		defer cancel()
		replies := make(chan reply, len(brokers))
		for i, b := range brokers {
			go func() {
				named, err := brokersKnownTo(ctx, b)
				replies <- reply{i, named, err}
			}()
		}
		for range brokers {
			if !yield(<-replies) {
				return
			}
		}
	}
}

func brokersKnownTo(ctx context.Context, b *kgo.Broker) ([]kmsg.MetadataResponseBroker, error) {
	resp, err := metadataRequest([]string{}).RequestWith(ctx, b)
	switch {
	case err != nil:
		return nil, err
	case len(resp.Brokers) == 0:
		return nil, errNoBrokers
	}
	return resp.Brokers, nil
}

// askAny returns the first reply that is no error.
func askAny(ctx context.Context, brokers []*kgo.Broker, within time.Duration) (reply, error) {
	errs := make(brokerErrors, len(brokers))
	for got := range rollCall(ctx, brokers, within) {
		if errs[got.index] = got.err; got.err == nil {
			return got, nil
		}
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
