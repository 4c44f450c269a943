package peers

import (
	"context"
	"os/exec"
	"syscall"

	"github.com/twg-io/twg/test/services/daemon"
)

// Process is a Runner that starts a process for each job, in the job's directory.
type Process struct {
	Command func(Job) (*exec.Cmd, error)
	running *daemon.Process
}

func (p *Process) Start(_ context.Context, j Job) (int, error) {
	cmd, err := p.Command(j)
	if err != nil {
		return 0, err
	}
	cmd.Dir = j.Dir
	if p.running, err = daemon.Start(cmd, cmd.Path, j.Log(), syscall.SIGKILL); err != nil {
		return 0, err
	}
	return p.running.PID(), nil
}

func (p *Process) Stop(ctx context.Context) error { return p.running.Stop(ctx, syscall.SIGTERM) }

func (p *Process) Kill() {
	if p.running != nil {
		p.running.Kill()
		p.running = nil
	}
}
