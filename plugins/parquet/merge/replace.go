package merge

import (
	"context"
	"slices"

	"github.com/twg-io/twg/internal/faultpoint"
	"github.com/twg-io/twg/plugins/parquet/dirlog"
	"github.com/twg-io/twg/plugins/parquet/disk"
	"github.com/twg-io/twg/plugins/parquet/footer"
	"github.com/twg-io/twg/plugins/parquet/linklog"
	"github.com/twg-io/twg/plugins/parquet/parts"
)

// rewrite replaces a group by a new file.
func (r *run) rewrite(ctx context.Context, f folder, g group) error {
	if !r.DryRun {
		temp, err := linklog.TempIn(f.Dir)
		if err != nil {
			return err
		}
		defer temp.Discard()
		if err := r.write(ctx, temp, f, g); err != nil {
			return err
		}
		if err := swap(temp, f, g); err != nil {
			return err
		}
	}
	r.Merged, r.Written, r.Rows = r.Merged+len(g), r.Written+1, r.Rows+g.sum().rows
	return nil
}

func (r *run) write(ctx context.Context, temp *linklog.Temp, f folder, g group) error {
	in := &sources{f.Folder, g.filled().parts(), parts.Held{}}
	out, err := f.join(ctx, temp, r.Options.Options, in)
	if err != nil {
		return err
	}
	foot := &footer.Footer{CommitID: dirlog.NewCommitID(), Kind: footer.Data, Spans: in.held.Spans(), Written: g.sum().written}
	if !r.raw() {
		foot.Typed = &footer.Typed{}
	}
	if err := out.Finish(foot); err != nil {
		return err
	}
	return temp.Sync()
}

// swap is all the time in which a reader can list rows twice, so it cannot be cancelled.
// The fsync has to lie within it: a power cut could otherwise keep the removals and lose
// the link.
func swap(temp *linklog.Temp, f folder, g group) error {
	if err := temp.Link(f.Name(g.merged())); err != nil {
		return err
	}
	faultpoint.Hit("merge")
	if err := f.Dir.Sync(); err != nil {
		return err
	}
	return f.Remove(g.parts())
}

// rename replaces a group of a raw directory by its only file that is not blank. The
// numbers go in ascending order here too.
func (r *run) rename(f folder, g group, filled parts.Part) error {
	if r.Renamed++; r.DryRun {
		return nil
	}
	all := g.parts()
	at := slices.Index(all, filled)
	if err := f.Remove(all[:at]); err != nil {
		return err
	}
	if err := disk.Rename(f.Dir, f.Name(filled), f.Name(g.merged())); err != nil {
		return err
	}
	faultpoint.Hit("merge")
	return f.Remove(all[at+1:])
}
