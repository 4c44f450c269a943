package source

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/twg-io/twg/sdk"
)

const (
	// contactEvery is how long to wait between attempts to reach a broker.
	contactEvery = time.Second
	// contactLeast is the least that the last attempt gets: without a moment to
	// fail in, it could not tell why it did.
	contactLeast = 250 * time.Millisecond
)

var errAdvertised = errors.New("the cluster answers, but not at the addresses that it advertises")

// contactWithin is how long to try to reach a broker: the host's bound and our
// own setting both count.
func (r *reader) contactWithin() time.Duration {
	if bound := r.events.Limits().ConnectWithin; bound > 0 {
		return min(bound, r.set.StartupTimeout)
	}
	return r.set.StartupTimeout
}

// firstContact tries to reach a broker for as long as it may. False: there is
// nothing more to do.
func (r *reader) firstContact(ctx context.Context) bool {
	contact, within := subject{kind: "contact"}, r.contactWithin()
	deadline := time.Now().Add(within)
	defer r.waits.end(contact)
	var last error
	for {
		err := r.reach(ctx, min(metadataAttempt, max(time.Until(deadline), contactLeast)))
		if err == nil || ctx.Err() != nil {
			return err == nil
		}
		if last == nil || !errors.Is(err, context.DeadlineExceeded) { // a timeout says least
			last = err
		}
		if failed := r.unreachable(last, time.Now().After(deadline)); failed != nil {
			r.halting.Do(func() { r.events.Fail(failed) })
			return false
		}
		r.waits.note(contact, wait{reason: fmt.Sprintf("%s: %v%s", r.reaching(), last, ruleFor(last).hint()), until: deadline})
		r.warn("no broker answers, trying again", "", "brokers", strings.Join(r.set.Brokers, ","), "error", last)
		pause(ctx, min(contactEvery, within/4, max(time.Until(deadline), 0)))
	}
}

func (r *reader) reaching() string { return "reach brokers " + strings.Join(r.set.Brokers, ", ") }

// reach succeeds if one of the configured brokers answers, and then one of
// those that it names.
func (r *reader) reach(ctx context.Context, within time.Duration) error {
	resp, err := askAny(ctx, r.client.SeedBrokers(), within)
	if err != nil {
		return err
	}
	var brokers []*kgo.Broker
	var addresses []string
	for _, b := range resp.Brokers {
		brokers = append(brokers, r.client.Broker(int(b.NodeID)))
		addresses = append(addresses, address(b.Host, b.Port))
	}
	if _, err := askAny(ctx, brokers, within); err != nil {
		return fmt.Errorf("%w (%s; check advertised.listeners): %v", errAdvertised, strings.Join(addresses, ", "), err)
	}
	return nil
}

func address(host string, port int32) string { return net.JoinHostPort(host, strconv.Itoa(int(port))) }

// askAny asks all brokers at once, so that a silent one holds up no other, and
// returns the first answer.
func askAny(ctx context.Context, brokers []*kgo.Broker, within time.Duration) (*kmsg.MetadataResponse, error) {
	ctx, cancel := context.WithTimeout(ctx, within)
	defer cancel()
	var answer atomic.Pointer[kmsg.MetadataResponse]
	var wg sync.WaitGroup
	errs := make(brokerErrors, len(brokers))
	for i, b := range brokers {
		wg.Go(func() {
			resp, err := metadataRequest([]string{}).RequestWith(ctx, b)
			if errs[i] = err; err == nil {
				answer.Store(resp)
				cancel()
			}
		})
	}
	wg.Wait()
	if resp := answer.Load(); resp != nil {
		return resp, nil
	}
	return nil, errs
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

// unreachable is what to fail with, or nil to try again.
func (r *reader) unreachable(err error, late bool) error {
	rule := ruleFor(err)
	switch {
	case allRefuse(err):
		return sdk.Errorf(sdk.KindFatal, r.reaching(), "%s: %w", rule.advice, err)
	case !late:
		return nil
	case rule != outage, errors.Is(err, errAdvertised):
		return sdk.Errorf(sdk.KindRetryable, r.reaching(), "no connection within %s: %w%s", r.contactWithin(), err, rule.hint())
	}
	hint := ""
	if r.set.SASL != nil {
		hint = " (and sasl: a broker that refuses a password may just hang up)"
	}
	return sdk.Errorf(sdk.KindRetryable, r.reaching(), "none answered within %s; check that they run and that the addresses are right%s: %w", r.contactWithin(), hint, err)
}
