// Package programs builds the module's programs for tests and harnesses. What was
// built stays in the test cache, so that only the first one to ask waits.
package programs

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"strings"
	"syscall"

	"github.com/twg-io/twg/test/cache"
)

// Build is a way to build; the zero value is that of the product.
type Build struct {
	Tags string // with commas
	Race bool
	// Root is the module's directory; empty: that of the module that the working
	// directory is in.
	Root string
}

// Into builds programs, named by their packages' paths from the module's root, and
// puts them into a directory: cmd/twg as "twg", a plugin named after
// its package. They stay as they are when the sources change.
func (b Build) Into(ctx context.Context, dir string, packages ...string) error {
	root, err := b.root(ctx)
	if err != nil {
		return err
	}
	kept, err := b.cache(root)
	if err != nil {
		return err
	}
	unlock, err := lock(kept)
	if err != nil {
		return err
	}
	defer unlock()
	if err := b.build(ctx, root, kept, packages); err != nil {
		return err
	}
	for _, p := range packages {
		if err := place(filepath.Join(kept, path.Base(p)), filepath.Join(dir, name(p))); err != nil {
			return err
		}
	}
	return nil
}

// name is what twg finds a program by.
func name(pkg string) string {
	switch pkg {
	case "cmd/twg":
		return "twg"
	case "bench/yardstick":
		return "bench-yardstick"
	}
	return "twg-plugin-" + path.Base(pkg)
}

func (b Build) root(ctx context.Context) (string, error) {
	if b.Root != "" {
		return b.Root, nil
	}
	return Root(ctx)
}

// Root is the directory of the module that the working directory is in.
func Root(ctx context.Context) (string, error) {
	out, err := exec.CommandContext(ctx, "go", "env", "GOMOD").Output()
	if err != nil {
		return "", fmt.Errorf("go env GOMOD: %w", err)
	}
	mod := strings.TrimSpace(string(out))
	if filepath.Base(mod) != "go.mod" {
		return "", errors.New("the working directory is outside of twg's module")
	}
	return filepath.Dir(mod), nil
}

// cache is the directory of one tree's programs that are built alike.
func (b Build) cache(root string) (string, error) {
	kept, err := cache.Dir()
	if err != nil {
		return "", err
	}
	sum := sha256.Sum256(fmt.Appendf(nil, "%s\n%s\n%t", root, b.Tags, b.Race))
	dir := filepath.Join(kept, "programs-"+hex.EncodeToString(sum[:6]))
	return dir, os.MkdirAll(dir, 0o755)
}

// lock lets one process at a time build in a directory and take what it has built.
func lock(dir string) (unlock func(), err error) {
	f, err := os.OpenFile(filepath.Join(dir, ".lock"), os.O_CREATE|os.O_RDWR, 0o644)
	if err != nil {
		return nil, err
	}
	if err := syscall.Flock(int(f.Fd()), syscall.LOCK_EX); err != nil {
		f.Close()
		return nil, fmt.Errorf("lock %s: %w", dir, err)
	}
	return func() { f.Close() }, nil
}

// build leaves alone what is up to date. The commit is not written into the
// programs: each one would have all of them linked again. Neither is what only a
// debugger reads.
func (b Build) build(ctx context.Context, root, dir string, packages []string) error {
	args := []string{"build", "-buildvcs=false", "-ldflags=-w", fmt.Sprintf("-race=%t", b.Race), "-tags", b.Tags, "-o", dir + "/"}
	for _, p := range packages {
		args = append(args, "./"+p)
	}
	cmd := exec.CommandContext(ctx, "go", args...)
	cmd.Dir = root
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("build %s: %w\n%s", strings.Join(packages, ", "), err, out)
	}
	return nil
}

// place gives a program another name, which goes on meaning the same file when the
// program is built anew: that makes a new one.
func place(from, to string) error {
	if err := os.Remove(to); err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	if os.Link(from, to) == nil {
		return nil
	}
	return copyProgram(from, to) // the cache is on another file system
}

func copyProgram(from, to string) error {
	b, err := os.ReadFile(from)
	if err != nil {
		return err
	}
	return os.WriteFile(to, b, 0o755)
}
