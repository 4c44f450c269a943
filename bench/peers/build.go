package peers

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"strings"

	"github.com/twg-io/twg/test/cache"
)

// module is a Go program. It is built in its own module, whose go.sum pins its dependencies.
type module struct {
	path, version, tags string
	main                string // source that replaces its own main package
}

// find prefers a program on the path to building one.
func (m module) find(ctx context.Context) (program, version string, err error) {
	name := path.Base(m.path)
	if program, err = exec.LookPath(name); err == nil {
		out, err := output(ctx, "", program, "--version")
		version, _, _ = strings.Cut(string(out), "\n")
		return program, version + ", from PATH", err
	}
	program, err = cached(name, m.version+m.tags+m.main, func(to string) error { return m.build(ctx, to) })
	return program, m.version, err
}

func (m module) build(ctx context.Context, to string) error {
	out, err := output(ctx, filepath.Dir(to), "go", "mod", "download", "-json", m.path+"@"+m.version)
	if err != nil {
		return err
	}
	var sources struct{ Dir string }
	if err := json.Unmarshal(out, &sources); err != nil {
		return fmt.Errorf("download %s: %w", m.path, err)
	}
	target := "./cmd/" + path.Base(m.path)
	if m.main != "" {
		target = to + ".go"
		if err := os.WriteFile(target, []byte(m.main), 0o644); err != nil {
			return err
		}
	}
	_, err = output(ctx, sources.Dir, "nice", "-n", "19", "go", "build", "-buildvcs=false", "-ldflags=-w", "-tags", m.tags, "-o", to, target)
	return err
}

// cached returns a file or directory in the test cache. The first call for a recipe
// creates it in a scratch directory, so whatever has the final name is complete.
func cached(name, recipe string, create func(to string) error) (string, error) {
	dir, err := cache.Dir()
	if err != nil {
		return "", err
	}
	kept := filepath.Join(dir, fmt.Sprintf("%s-%.6x", name, sha256.Sum256([]byte(recipe))))
	if _, err := os.Stat(kept); err == nil {
		return kept, nil
	}
	fmt.Fprintf(os.Stderr, "bench: getting %s, which takes minutes the first time\n", name)
	scratch, err := os.MkdirTemp(dir, name+"-fetch-")
	if err != nil {
		return "", err
	}
	defer os.RemoveAll(scratch)
	if err := create(filepath.Join(scratch, name)); err != nil {
		return "", err
	}
	return kept, os.Rename(filepath.Join(scratch, name), kept)
}

func output(ctx context.Context, dir, program string, args ...string) ([]byte, error) {
	var messages strings.Builder
	cmd := exec.CommandContext(ctx, program, args...)
	cmd.Dir, cmd.Stderr = dir, &messages
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("%s: %w\n%s%s", cmd, err, out, &messages)
	}
	return out, nil
}
