package tablelog

import (
	"context"
	"errors"
	"io/fs"
	"maps"
	"slices"

	"github.com/twg-io/twg/internal/faultpoint"
	"github.com/twg-io/twg/plugins/parquet/dirlog"
	"github.com/twg-io/twg/plugins/parquet/footer"
	"github.com/twg-io/twg/plugins/parquet/linklog"
)

// Commit is dirlog.Log.Commit for the draft. When it returns nil, nil the files are in
// their folders, durably.
func (d *Draft) Commit(ctx context.Context, f *footer.Footer, claims []dirlog.Claim) (*dirlog.Rollback, error) {
	f.Typed = &footer.Typed{}
	if err := d.finish(f, f.Spans); err != nil {
		return nil, err
	}
	return d.link(ctx, f, claims)
}

// finish completes the files and names them in the commit.
func (d *Draft) finish(commit *footer.Footer, spans []footer.Span) error {
	commit.Typed.Files = slices.Sorted(maps.Keys(d.files))
	for _, folder := range commit.Typed.Files {
		f := d.files[folder]
		own := slices.DeleteFunc(slices.Clone(spans), func(s footer.Span) bool { return !f.streams[s.Stream] })
		if err := f.Finish(&footer.Footer{CommitID: commit.CommitID, Kind: footer.Data, Spans: own, Typed: &footer.Typed{}}); err != nil {
			return err
		}
		faultpoint.Hit("close")
		if err := f.temp.Sync(); err != nil {
			return err
		}
	}
	return nil
}

// link leaves the staged files to Sweep after an error: the commit may have been made.
func (d *Draft) link(ctx context.Context, f *footer.Footer, claims []dirlog.Claim) (*dirlog.Rollback, error) {
	l, links := d.w.log, d.w.log.Commits.Links()
	var tried []uint64
	rb, err := l.Commits.CommitBuilt(ctx, f, claims, func() (*linklog.Temp, *footer.Footer, error) {
		if n := f.Typed.Retries; n > 0 && n != l.retriesSoFar()+1 {
			return nil, nil, errOtherRetry
		}
		tried = append(tried, links.Next())
		if err := d.stage(links.Next(), f); err != nil {
			return nil, nil, err
		}
		return links.Plain(f)
	})
	if err == nil || errors.Is(err, errOtherRetry) {
		d.unstage(tried, f)
	}
	if err != nil {
		return nil, err
	}
	return rb, links.Tidy(ctx)
}

func (d *Draft) stage(n uint64, f *footer.Footer) error {
	f.Typed.Newest = map[string]uint64{}
	for k, folder := range f.Typed.Files {
		f.Typed.Newest[folder] = n
		if err := d.files[folder].temp.Link(stagedName(n, f, k)); err != nil && !errors.Is(err, fs.ErrExist) {
			return err
		}
	}
	defer faultpoint.Hit("stage")
	return d.w.log.Commits.Links().SyncNames()
}

// unstage removes the names for numbers that others got. It cannot be done earlier: a
// file that has lost its only name gets no other.
func (d *Draft) unstage(tried []uint64, f *footer.Footer) {
	for _, n := range tried {
		for k := range f.Typed.Files {
			_ = d.w.log.dir.Remove(stagedName(n, f, k)) // or else Sweep does
		}
	}
}
