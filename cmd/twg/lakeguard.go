package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/twg-io/twg/sdk"
)

// lakeGuard keeps a command that was started in the wrong place from making a new Parquet
// directory and believing it: an empty one looks like a sink that has lost everything.
type lakeGuard struct {
	launcher
	file *storeFile
	// mayBeFirst: the command is of use before a pipeline's first run, and only warns.
	mayBeFirst bool
}

var errNoLake = errors.New("does not exist")

func (g lakeGuard) sink(ctx context.Context, p *checkedPlugin) (sdk.Sink, error) {
	switch dir := dirToCreate(p); {
	case dir != "" && g.mayBeFirst:
		g.file.log.Warn("a sink's dir does not exist, and is created empty; if the pipeline has run before, remove it and start where its hosts do", "dir", dir)
	case dir != "":
		return nil, fmt.Errorf("its dir %s %w (start the command where the hosts run, and after their first run)", g.file.config.Secrets.Hide(dir), errNoLake)
	}
	return g.launcher.sink(ctx, p)
}

// dirToCreate is the absolute path of the directory that a parquet sink would create, if any.
func dirToCreate(p *checkedPlugin) string {
	var set struct {
		Dir    string
		Create *bool
	}
	if p.name != "parquet" || json.Unmarshal(p.settings.JSON(), &set) != nil || set.Create != nil && !*set.Create {
		return ""
	}
	dir, _ := filepath.Abs(set.Dir)
	if _, err := os.Stat(dir); !errors.Is(err, fs.ErrNotExist) {
		return ""
	}
	return dir
}
