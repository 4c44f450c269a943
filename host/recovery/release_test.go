package recovery

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twg-io/twg/sdk"
)

func always(kind sdk.OutcomeKind) func(*sdk.Span) sdk.OutcomeKind {
	return func(*sdk.Span) sdk.OutcomeKind { return kind }
}

func TestTheNextRunDoesNotWaitForTheLeasesOfOneThatEnded(t *testing.T) {
	runs := map[string]func(*Worker, context.Context){"Run": (*Worker).Run, "All": func(w *Worker, ctx context.Context) { _, _ = w.All(ctx) }}
	for how, run := range runs {
		for broken, answer := range map[string]sdk.OutcomeKind{"dies": 0, "refuses": sdk.Retryable} {
			t.Run(how+", the secondary "+broken, func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					store := newTable(2, 100)
					first, _ := newWorker(t, store, always(answer))
					ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
					defer cancel()
					run(first, ctx)

					next, _ := newWorker(t, store, always(sdk.Durable))
					if _, err := next.Once(t.Context(), nil, Options{WindowRows: 100}); err != nil || store.full(0) != 2 {
						t.Errorf("%d of 2 streams are rebuilt at once: %v", store.full(0), err)
					}
				})
			})
		}
	}
}

func TestAWorkerSaysWhoseLeaseItWaitsFor(t *testing.T) {
	const ttl = 30 * time.Second
	for lease, left := range map[time.Duration]time.Duration{sdk.NoClock: ttl, 7 * time.Second: 7 * time.Second, time.Hour: ttl} {
		synctest.Test(t, func(t *testing.T) {
			store := &leases{window: sdk.RecoveryWindow{ID: 7, State: sdk.WindowClaimed, Lease: lease, Holder: "web-2"}}
			r, _ := newWorker(t, nil, nil)
			r.cfg.Store = store
			_, _ = r.claim(t.Context())
			if w := r.Waiting(); !strings.HasPrefix(w.Reason, "web-2 holds the lease") || time.Until(w.Until) != left {
				t.Errorf("with a lease of %s: %+v", lease, w)
			}
			store.window.State = sdk.WindowUnrecoverable
			_, _ = r.claim(t.Context())
			if w := r.Waiting(); w != (Wait{}) {
				t.Errorf("without a lease: %+v", w)
			}
		})
	}
}
