package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"

	"github.com/twg-io/twg/test/programs"
)

// build is twg as one tree of sources makes it. It has a directory of its own,
// for its plugins too: a profiled binary must not be taken for the product's,
// nor one commit's for another's.
type build struct {
	name    string // of its runs
	sources string // the tree's directory
	out     string // its programs and their profiles are below
	tags    string
}

// program is a binary and its package.
type program struct{ name, pkg string }

var (
	twgPrograms = []program{
		{"twg", "cmd/twg"},
		{"twg-plugin-kafka-source", "plugins/kafka-source"},
		{"twg-plugin-parquet", "plugins/parquet"},
		{"twg-plugin-postgres", "plugins/postgres"},
	}
	yardstickProgram = program{"bench-yardstick", "bench/yardstick"}
)

// tree is the build of the sources that the bench belongs to.
func (o options) tree() build { return build{name: "twg", sources: ".", out: o.out} }

// unguarded is the same with a plain byte budget in place of flow control,
// health and metrics.
func (o options) unguarded() build {
	return build{name: "unguarded", sources: ".", out: filepath.Join(o.out, "unguarded"), tags: "unguarded"}
}

func (b build) bin() string { return filepath.Join(b.out, "bin") }

// compile makes the programs, or takes them from the test cache.
func (b build) compile(ctx context.Context, profile bool, wanted ...program) error {
	root, err := filepath.Abs(b.sources)
	if err = errors.Join(err, os.RemoveAll(b.bin()), os.MkdirAll(b.bin(), 0o755)); err != nil {
		return err
	}
	if profile {
		return b.compileProfiled(ctx, wanted)
	}
	var packages []string
	for _, p := range wanted {
		packages = append(packages, p.pkg)
	}
	return programs.Build{Root: root, Tags: b.tags}.Into(ctx, b.bin(), packages...)
}

func (b build) compileProfiled(ctx context.Context, wanted []program) error {
	var dirs []string
	for _, p := range wanted {
		dirs = append(dirs, filepath.Join(b.sources, p.pkg))
	}
	flags, err := overlay(b.out, dirs)
	if err != nil {
		return err
	}
	for _, p := range wanted {
		if err := b.compileOne(ctx, append(flags, "-tags", b.tags), p); err != nil {
			return fmt.Errorf("build %s for %s: %w", p.pkg, b.name, err)
		}
	}
	return nil
}

func (b build) compileOne(ctx context.Context, flags []string, p program) error {
	file, err := filepath.Abs(filepath.Join(b.bin(), p.name))
	if err != nil {
		return err
	}
	args := append([]string{"build", "-o", file}, flags...)
	cmd := exec.CommandContext(ctx, "go", append(args, "./"+p.pkg)...)
	cmd.Dir, cmd.Stderr = b.sources, os.Stderr
	return cmd.Run()
}

// compile makes what the rows need. The base comes first: whether it can be
// built is not known yet.
func (h *harness) compile(ctx context.Context) error {
	o := h.options
	if o.base != "" {
		if err := h.compileBase(ctx); err != nil {
			return err
		}
		return o.tree().compile(ctx, o.profile, twgPrograms...)
	}
	wanted := append([]program{yardstickProgram}, twgPrograms...)
	if o.has(zerobusRow) {
		wanted = append(wanted, zerobusProgram)
	}
	if o.has(manyFilesRow) || o.has(rebuildFilesRow) || o.has(rotationRow) {
		wanted = append(wanted, fileSourceProgram)
	}
	if err := o.tree().compile(ctx, o.profile, wanted...); err != nil {
		return err
	}
	if !o.has(flowRow) {
		return nil
	}
	return o.unguarded().compile(ctx, o.profile, twgPrograms...)
}
