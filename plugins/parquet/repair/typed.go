package repair

import (
	"bytes"
	"context"
	"errors"
	"io"
	"io/fs"
	"slices"

	"github.com/twg-io/twg/plugins/parquet/footer"
	"github.com/twg-io/twg/plugins/parquet/linklog"
	"github.com/twg-io/twg/plugins/parquet/parts"
	"github.com/twg-io/twg/plugins/parquet/tablelog"
)

// tableFile is a file of a typed table.
type tableFile struct {
	folder parts.Folder
	part   parts.Part
}

func (r *run) repairTables(ctx context.Context) error {
	log, err := tablelog.Open(ctx, r.dir)
	if err != nil {
		return err
	}
	defer log.Close()
	files, err := tableFiles(log)
	r.Files = len(files)
	for i := 0; err == nil && i < len(files); i++ {
		err = errors.Join(r.count(files[i].repair(r.DryRun)), ctx.Err())
		r.progress(i + 1)
	}
	if err == nil {
		r.OldWriter, err = gainedOld(log, files)
	}
	return err
}

// gainedOld reports whether a file has come since before that needs a repair.
func gainedOld(log *tablelog.Log, before []tableFile) (bool, error) {
	seen := map[tableFile]bool{}
	for _, f := range before {
		seen[f] = true
	}
	now, err := tableFiles(log)
	for _, f := range slices.DeleteFunc(now, func(f tableFile) bool { return seen[f] }) {
		if old, err := f.repair(true); old || err != nil {
			return old, err
		}
	}
	return false, err
}

func tableFiles(log *tablelog.Log) (files []tableFile, _ error) {
	for _, name := range log.Tables() {
		folder, err := log.Folder(name)
		if err != nil {
			return nil, err
		}
		listing, err := folder.List()
		if err != nil {
			return nil, err
		}
		for _, p := range listing.Live {
			files = append(files, tableFile{folder, p})
		}
	}
	return files, nil
}

// repair passes over a file that was merged or deleted meanwhile.
func (f tableFile) repair(dryRun bool) (needed bool, err error) {
	old, err := f.folder.Open(f.part)
	if err == nil {
		defer old.Close()
		needed, err = f.mend(old, dryRun)
	}
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	return needed && err == nil, err
}

func (f tableFile) mend(old *parts.File, dryRun bool) (needed bool, _ error) {
	meta, body, err := footer.Metadata(old, old.Size())
	if err != nil || !footer.DropPartialBounds(meta.RowGroups) {
		return false, f.folder.Damaged(f.part, err)
	}
	end, err := footer.Reseal(meta)
	if err != nil || dryRun {
		return true, err
	}
	if err := footer.CheckBody(old, old.Size()); err != nil {
		return true, f.folder.Damaged(f.part, err)
	}
	return true, f.replace(io.MultiReader(io.NewSectionReader(old, 0, body), bytes.NewReader(end)))
}

func (f tableFile) replace(content io.Reader) error {
	temp, err := linklog.TempIn(f.folder.Dir)
	if err != nil {
		return err
	}
	defer temp.Discard()
	if err := temp.ReplaceWith(f.folder.Name(f.part), content); err != nil {
		return err
	}
	return f.folder.Dir.Sync()
}
