package plugins

import (
	"cmp"
	"context"
	"time"

	goplugin "github.com/hashicorp/go-plugin"

	"github.com/twg-io/twg/internal/wire"
	"github.com/twg-io/twg/sdk"
)

// A failure at the first launch is reported to the caller. A kill says nothing about
// the plugin, though, so that case gets startTries attempts.
const startTries = 4

var startBackoff = Backoff{First: 100 * time.Millisecond, Max: time.Second, Healthy: time.Hour}

// configured is a running process with its answer to Configure.
type configured struct {
	*Process
	caps  sdk.Capabilities
	diags sdk.Diagnostics
}

// Launch starts a plugin and fetches its description, retrying a few times if the
// process is killed. Errors name the file and include its last output.
func Launch(ctx context.Context, f File, opt Options) (*Process, error) {
	p, err := retryIfKilled(ctx, f, opt, launchOnce)
	return p, err
}

// LaunchConfigured launches and configures a plugin. After an error or error
// diagnostics, no process is left running.
func LaunchConfigured(ctx context.Context, f File, opt Options, s sdk.Settings) (*Process, sdk.Capabilities, sdk.Diagnostics, error) {
	c, err := retryIfKilled(ctx, f, opt, func(ctx context.Context, f File, opt Options) (configured, error) {
		return configureOnce(ctx, f, opt, s)
	})
	return c.Process, c.caps, c.diags, err
}

func retryIfKilled[T any](ctx context.Context, f File, opt Options, try func(context.Context, File, Options) (T, error)) (T, error) {
	d := delays{Backoff: startBackoff}
	for n := 1; ; n++ {
		got, err := try(ctx, f, opt)
		if !Killed(err) || n == startTries || !sleep(ctx, d.next(0)) {
			return got, err
		}
		opt.logger().Warn("a plugin was killed during startup; starting it again", "plugin", f.Name, "error", err)
	}
}

// configureOnce starts and configures a process; none is left behind by an
// error, or by diagnostics with errors.
func configureOnce(ctx context.Context, f File, opt Options, s sdk.Settings) (configured, error) {
	p, err := launchOnce(ctx, f, opt)
	if err != nil {
		return configured{}, err
	}
	ctx, cancel := p.inTime(ctx)
	defer cancel()
	caps, diags, err := p.Configure(ctx, s)
	if err != nil || diags.HasErrors() {
		p.Kill()
		return configured{nil, caps, diags}, err
	}
	return configured{p, caps, diags}, nil
}

// launchOnce is Launch without retries.
func launchOnce(ctx context.Context, f File, opt Options) (*Process, error) {
	program, err := opt.Lock.open(f)
	if err != nil {
		return nil, err
	}
	defer program.close()
	sockets, err := socketDir(socketPlaces())
	own, certErr := wire.NewCertificate()
	if err := cmp.Or(err, certErr); err != nil {
		return nil, &sdk.Error{Op: "launch plugin " + f.Path, Kind: sdk.KindRetryable, Scope: sdk.ScopePlugin, Err: err}
	}
	p := &Process{file: f, tail: &tail{}, log: opt.logger(), patience: opt.startTimeout()}
	p.client = goplugin.NewClient(p.config(program, sockets, own, opt))
	ctx, cancel := p.inTime(ctx)
	defer cancel()
	defer context.AfterFunc(ctx, func() { p.kill() })()
	if p.plugin, err = p.connect(ctx, opt); err == nil {
		return p, nil
	}
	killed := context.Cause(ctx) == nil && p.killedExternally(err)
	p.Kill()
	return nil, p.launchError(ctx, err, killed)
}
