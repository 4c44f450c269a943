package source

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/twg-io/twg/plugins/kafka-source/login"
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
	seed, err := r.findSeed(ctx)
	if err == nil {
		err = r.connect(ctx, seed)
	}
	if err != nil && ctx.Err() == nil {
		r.halting.Do(func() { r.events.Fail(err) })
	}
	return err == nil
}

func (r *reader) findSeed(ctx context.Context) (string, error) {
	configured, advertised := r.seeds.newScout(), r.seeds.newScout()
	defer configured.close()
	defer advertised.close()
	contact, within := subject{kind: "contact"}, r.contactWithin()
	deadline := time.Now().Add(within)
	defer r.waits.end(contact)
	r.waits.note(contact, wait{reason: r.reaching() + ": no answer yet", until: deadline})
	var last error
	for {
		seed, err := r.reach(ctx, configured, advertised, min(metadataAttempt, max(time.Until(deadline), contactLeast)))
		if err == nil || ctx.Err() != nil {
			return seed, err
		}
		if err = r.blame(err); last == nil || !errors.Is(err, context.DeadlineExceeded) { // a timeout says least
			last = err
		}
		if failed := r.unreachable(last, time.Now().After(deadline)); failed != nil {
			return "", failed
		}
		r.waits.note(contact, wait{reason: r.reaching() + ": " + explain(last), until: deadline})
		r.warn("not connected yet, trying again", "", "brokers", strings.Join(r.set.Brokers, ","), "error", explain(last))
		pause(ctx, min(contactEvery, within/4, max(time.Until(deadline), 0)))
	}
}

func (r *reader) reaching() string { return "reach brokers " + strings.Join(r.set.Brokers, ", ") }

// reach returns an address that the cluster advertises, and that answers.
func (r *reader) reach(ctx context.Context, configured, advertised *scout, within time.Duration) (string, error) {
	first, err := configured.askAny(ctx, r.set.Brokers, within)
	if err != nil || slices.Contains(first.advertised, first.from) {
		return first.from, err
	}
	second, err := advertised.askAny(ctx, first.advertised, within)
	if err != nil {
		return "", fmt.Errorf("%w (%s; check advertised.listeners): %v", errAdvertised, strings.Join(first.advertised, ", "), err)
	}
	return second.from, nil
}

func address(host string, port int32) string { return net.JoinHostPort(host, strconv.Itoa(int(port))) }

// unreachable is what to fail with, or nil to try again.
func (r *reader) unreachable(err error, late bool) error {
	rule := ruleFor(err)
	switch {
	case errors.Is(err, login.ErrFormat):
		return sdk.Errorf(sdk.KindFatal, r.reaching(), "%w", err)
	case allRefuse(err):
		return sdk.Errorf(sdk.KindFatal, r.reaching(), "%s: %w", rule.advice, err)
	case !late:
		return nil
	case rule != outage, errors.Is(err, errAdvertised):
		return sdk.Errorf(sdk.KindRetryable, r.reaching(), "no connection within %s: %w%s", r.contactWithin(), plain{err}, rule.hint())
	}
	advice := cmp.Or(hintFor(err), " (check that they run and that the addresses are right)")
	return sdk.Errorf(sdk.KindRetryable, r.reaching(), "none answered within %s: %w%s%s", r.contactWithin(), plain{err}, advice, r.set.loginHint(err))
}

// loginHint names the fault of a login that looks like an outage of the brokers.
func (s *Settings) loginHint(err error) string {
	if s.SASL == nil || isTimeout(err) {
		return ""
	}
	return "; also check sasl: a broker that refuses a password may just hang up"
}
