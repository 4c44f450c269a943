package login

import (
	"context"
	"fmt"
	"sync/atomic"

	"github.com/twmb/franz-go/pkg/sasl"
)

// Watch knows whether a login is waiting for credentials. A request that times out
// meanwhile looks as if the broker were silent. The zero value is ready.
type Watch struct {
	asking  atomic.Int32
	silence error
}

// Login is s.Login, watched. It is called once.
func (w *Watch) Login(s *SASL) sasl.Mechanism {
	switch {
	case s.TokenURL != "":
		w.silence = fmt.Errorf("%w: sasl.token_url: timed out", ErrIssuerDown)
	case s.Mechanism == mskIAM:
		w.silence = noAWSCredentials("timed out")
	default:
		return s.Login()
	}
	return watched{s.Login(), &w.asking}
}

// Awaited is the error for what a login is waiting for, or nil.
func (w *Watch) Awaited() error {
	if w.asking.Load() == 0 {
		return nil
	}
	return w.silence
}

type watched struct {
	sasl.Mechanism
	asking *atomic.Int32
}

func (m watched) Authenticate(ctx context.Context, host string) (sasl.Session, []byte, error) {
	m.asking.Add(1)
	defer m.asking.Add(-1)
	return m.Mechanism.Authenticate(ctx, host)
}
