//go:build services

package install

import (
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/twg-io/twg/test/rig"
)

func TestRelease(t *testing.T) {
	dist := release(t)
	archive := only(t, dist, "twg_*_linux_"+runtime.GOARCH+".tar.gz")
	deb := only(t, dist, "twg_*_"+runtime.GOARCH+".deb")
	contains(t, run(t, dist, "sha256sum", "-c", "SHA256SUMS"), filepath.Base(archive)+": OK", filepath.Base(deb)+": OK")
	dir := publicDir(t)
	run(t, dir, "tar", "-xpzf", archive)
	tree := only(t, dir, "*")
	t.Run("archive", func(t *testing.T) { archiveIsComplete(t, tree) })
	t.Run("main job", func(t *testing.T) { mainJob(t, tree) })
	t.Run("crash", func(t *testing.T) { crashIsRestarted(t, tree) })
	t.Run("probes", func(t *testing.T) { probesPass(t, tree) })
	t.Run("package", func(t *testing.T) { packageInstalls(t, deb) })
}

// release is the directory that TWG_TEST_DIST names, or else a quick build for
// this machine.
func release(t *testing.T) string {
	if dir := os.Getenv("TWG_TEST_DIST"); dir != "" {
		return dir
	}
	// Looked at, so that a cached result does not outlive a change there.
	only(t, "../../packaging", "dist.*")
	only(t, "../../packaging/debian", "control*")
	dir := t.TempDir()
	rig.Start(t, exec.Command("env", "QUICK=1", "../../packaging/dist.sh", dir, "linux/"+runtime.GOARCH)).Wait()
	return dir
}

func archiveIsComplete(t *testing.T, tree string) {
	version := strings.Split(filepath.Base(tree), "_")[1]
	commit := run(t, ".", "env", "TZ=UTC", "git", "log", "-1", "--no-show-signature", "--abbrev=12", "--date=short-local", "--format=format:commit %h of %cd")
	contains(t, run(t, tree, "bin/twg", "version"), "twg "+version+" ", commit)
	contains(t, run(t, tree, "bin/twg", "plugins", "list"), pluginNames(t)...)
	contains(t, read(t, tree, "THIRD-PARTY-LICENSES"), "hashicorp/go-plugin@", "Mozilla Public License")
	for line := range strings.Lines(read(t, tree, "Containerfile")) {
		if words := strings.Fields(line); strings.HasPrefix(line, "COPY ") {
			run(t, tree, "ls", words[1:len(words)-1]...)
		}
	}
}

// packageInstalls has dpkg install, upgrade and purge the package in an empty root.
func packageInstalls(t *testing.T, deb string) {
	root := t.TempDir()
	run(t, root, "mkdir", "-p", "var/lib/dpkg", "var/lib/twg", "etc")
	run(t, root, "touch", "etc/passwd", "etc/group", "var/lib/twg/records")
	dpkg(t, root, "--install", deb)
	dpkg(t, root, "--install", deb)
	contains(t, read(t, root, "etc/passwd"), "twg:", ":/var/lib/twg:")
	contains(t, read(t, root, "usr/lib/systemd/system/twg.service"), "\nUser=twg\n")
	contains(t, run(t, root, "usr/bin/twg", "plugins", "list"), pluginNames(t)...)
	dpkg(t, root, "--purge", "twg")
	run(t, root, "test", "!", "-e", "usr/lib/twg", "-a", "-e", "var/lib/twg/records")
}

func dpkg(t *testing.T, root string, args ...string) {
	t.Helper()
	run(t, root, "unshare", append([]string{"--map-root-user", "env", "PATH=/usr/sbin:/usr/bin:/sbin:/bin",
		"dpkg", "--root", root, "--log", root + "/log", "--force-script-chrootless,depends,unsafe-io"}, args...)...)
}

func run(t *testing.T, dir, program string, args ...string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), program, args...)
	cmd.Dir = dir
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v\n%s", cmd, err, out)
	}
	return string(out)
}

// only returns the one file that matches.
func only(t *testing.T, dir, pattern string) string {
	t.Helper()
	found, err := filepath.Glob(filepath.Join(dir, pattern))
	if err != nil || len(found) != 1 {
		t.Fatalf("%s in %s: %v %v", pattern, dir, found, err)
	}
	return found[0]
}

func contains(t *testing.T, text string, wanted ...string) {
	t.Helper()
	for _, want := range wanted {
		if !strings.Contains(text, want) {
			t.Errorf("no %q in:\n%.2000s", want, text)
		}
	}
}
