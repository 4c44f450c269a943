package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"

	"github.com/twg-io/twg/host/config"
	"github.com/twg-io/twg/sdk"
)

// lakeGuard keeps a command that was started in the wrong place from making a new Parquet
// directory and believing it: an empty one looks like a sink that has lost everything.
type lakeGuard struct {
	launcher
	log     *slog.Logger
	secrets *config.Secrets
	// mayBeFirst: the command is of use before a pipeline's first run, and only warns.
	mayBeFirst bool
}

var errNoLake = errors.New("start the command where the hosts run, and after their first run with this sink")

func (g lakeGuard) sink(ctx context.Context, p *checkedPlugin) (sdk.Sink, error) {
	if !g.mayBeFirst {
		if err := g.check(p); err != nil {
			return nil, err
		}
	} else if dir := dirToCreate(p); dir != "" {
		g.log.Warn("a sink's dir does not exist, and is created empty; if the hosts have it elsewhere, remove this one and start where they do", "dir", dir)
	}
	dir, _ := lakeOf(p)
	warnOfSudo(g.log, os.Geteuid(), dir)
	return g.launcher.sink(ctx, p)
}

func (g lakeGuard) check(p *checkedPlugin) error {
	if dir := dirToCreate(p); dir != "" {
		return fmt.Errorf("its dir %s does not exist (%w)", g.secrets.Hide(dir), errNoLake)
	}
	return nil
}

// lakeOf returns the dir of a parquet sink, and whether the sink would create it.
func lakeOf(p *checkedPlugin) (dir string, creates bool) {
	var set struct {
		Dir    string
		Create *bool
	}
	if p.name != "parquet" || json.Unmarshal(p.settings.JSON(), &set) != nil {
		return "", false
	}
	return set.Dir, set.Create == nil || *set.Create
}

// dirToCreate names the directory that a parquet sink would create, if any. It is not
// cleaned: that would undo the hiding of a secret, and take .. past a link.
func dirToCreate(p *checkedPlugin) string {
	dir, creates := lakeOf(p)
	if _, err := os.Stat(filepath.Clean(dir)); !creates || !errors.Is(err, fs.ErrNotExist) {
		return ""
	}
	if cwd, err := os.Getwd(); err == nil && !filepath.IsAbs(dir) {
		return cwd + "/" + dir
	}
	return dir
}
