//go:build services

package install

import (
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"
)

const nobody = 65534

// user is an ordinary user who has no home, and can write only to state and data.
type user struct {
	state, data string
	env         []string
	as          *syscall.Credential // nil: whoever runs the test is one
}

func newUser(t *testing.T, env ...string) user {
	dir := publicDir(t)
	u := user{state: filepath.Join(dir, "state"), data: filepath.Join(dir, "data")}
	u.env = append(env, "PATH=/usr/bin:/bin", "DATA="+u.data)
	run(t, dir, "mkdir", "state", "data")
	if os.Geteuid() == 0 {
		u.as = &syscall.Credential{Uid: nobody, Gid: nobody}
		run(t, dir, "chown", "65534:65534", "state", "data")
	}
	return u
}

func (u user) command(t *testing.T, args ...string) *exec.Cmd {
	confine := []string{"--map-current-user", "--keep-caps", "--mount", "sh", "-c", read(t, "confine.sh"), "confine"}
	cmd := exec.Command("unshare", append(confine, args...)...)
	cmd.Dir, cmd.Env, cmd.SysProcAttr = u.state, u.env, &syscall.SysProcAttr{Credential: u.as}
	return cmd
}

// publicDir is a temporary directory that other users may enter.
func publicDir(t *testing.T) string {
	t.Helper()
	dir, err := os.MkdirTemp("/tmp", "twg-install-")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { os.RemoveAll(dir) })
	run(t, dir, "chmod", "755", ".")
	return dir
}
