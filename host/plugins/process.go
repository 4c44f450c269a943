package plugins

import (
	"context"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	goplugin "github.com/hashicorp/go-plugin"

	"github.com/twg-io/twg/internal/wire"
	"github.com/twg-io/twg/sdk"
)

// Process is a running plugin. It must be ended with Kill or Stop.
type Process struct {
	file       File
	child      atomic.Pointer[child] // nil before go-plugin has begun to start it
	client     *goplugin.Client
	tls        *wire.HostTLS
	plugin     *wire.Client
	tail       *tail
	waits      waits
	retiredFor atomic.Pointer[error] // why the supervisor killed it
	log        *slog.Logger
	patience   time.Duration // Options.StartTimeout
	ending     sync.Once
}

// Describe returns what the plugin said when it was launched.
func (p *Process) Describe() sdk.Description { return p.plugin.Describe() }

// Configure gives the plugin its settings. Only ctx limits the wait, since a program's
// first process may be much slower than later ones.
func (p *Process) Configure(ctx context.Context, s sdk.Settings) (sdk.Capabilities, sdk.Diagnostics, error) {
	defer time.AfterFunc(p.patience/3, func() { p.warn("still waiting for a plugin to answer Configure") }).Stop()
	caps, diags, err := p.plugin.Configure(ctx, s)
	if err == nil {
		return caps, diags, nil
	}
	if deadline, ok := ctx.Deadline(); ok && !time.Now().Before(deadline) { // gRPC can be the first to notice
		<-ctx.Done()
		err = sdk.Errorf(sdk.KindRetryable, "configure plugin "+p.file.Name, "%w", context.Cause(ctx))
	}
	killed := ctx.Err() == nil && p.killedExternally(err)
	if err = p.explain(err); killed {
		err = &sdk.Error{Kind: sdk.KindRetryable, Scope: sdk.ScopePlugin, Err: killedAtStart{err}}
	}
	return caps, diags, err
}

func (p *Process) inTime(ctx context.Context) (context.Context, context.CancelFunc) {
	return context.WithTimeoutCause(ctx, p.patience, fmt.Errorf("it did not answer within %v", p.patience))
}

func (p *Process) warn(msg string, args ...any) {
	p.log.With("plugin", p.file.Name).Warn(msg, args...)
}

// Source is the plugin as a source.
func (p *Process) Source() sdk.Source { return p.plugin.Source() }

// Sink returns the plugin as a sink, with the optional interfaces that caps
// declares.
func (p *Process) Sink(caps sdk.Capabilities) sdk.Sink { return p.plugin.Sink(caps) }

// PID returns the process id.
func (p *Process) PID() int { return p.child.Load().pid }

// Done is closed once the process has ended, for whatever reason.
func (p *Process) Done() <-chan struct{} { return p.child.Load().done }

func running(p *Process) bool {
	select {
	case <-p.Done():
		return false
	default:
		return true
	}
}

// retire kills the process and remembers why.
func (p *Process) retire(why error) {
	if running(p) {
		p.retiredFor.CompareAndSwap(nil, &why)
	}
	p.Kill()
}

// kill ends the process but does not clean up after it.
func (p *Process) kill() {
	if c := p.child.Load(); c != nil {
		_ = c.Kill(context.Background()) // it may have ended
	}
}

// killWait is how long a killed process is waited for. One that is stuck in the kernel cannot die.
const killWait = 500 * time.Millisecond

// Kill ends the process now and waits for its end, at most for killWait.
func (p *Process) Kill() {
	p.kill()
	p.ending.Do(func() { p.cleanUp(killWait) })
}

// StopTimeout is the longest that Stop takes.
const StopTimeout = 2 * time.Second

// Stop asks the process to end and kills it when ctx ends, or shortly before
// StopTimeout. Its session must have been closed.
func (p *Process) Stop(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, StopTimeout-killWait)
	defer cancel()
	defer context.AfterFunc(ctx, p.kill)()
	p.ending.Do(func() { p.cleanUp(StopTimeout) })
}

// cleanUp asks the process to end and cleans up after it, in the background once patience is over.
func (p *Process) cleanUp(patience time.Duration) {
	done := make(chan struct{})
	go func() { p.client.Kill(); close(done) }()
	select {
	case <-done:
	case <-time.After(patience):
		if p.child.Load() != nil && running(p) {
			p.log.Warn("a plugin's process was killed but has not ended; it may be stuck on a disk or mount that does not answer", "plugin", p.file.Name, "pid", p.PID())
		}
	}
}
