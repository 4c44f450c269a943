package main

import (
	"context"
	"fmt"
	"io"
	"strings"

	"github.com/twg-io/twg/host/admin/view"
)

// recoverResult is what came of it, or has come of it so far.
type recoverResult struct {
	// Windows were worked on, and Rebuilt are the positions in them: also those
	// that somebody else had planned. Rejected are positions that the sink has
	// refused for good.
	Windows  int   `json:"windows"`
	Rebuilt  int64 `json:"rebuilt"`
	Rejected int64 `json:"rejected"`
	// Left are positions of the request that are still missing, Live those of them that a host
	// may still deliver live, Unrecoverable those that raw no longer has.
	Left          int64 `json:"left"`
	Live          int64 `json:"live"`
	Unrecoverable int64 `json:"unrecoverable"`
	// Unsent are positions that the sink had refused for good, and that were to be
	// sent again and were not.
	Unsent int64 `json:"unsent"`
	// Refused are those that it has refused again.
	Refused int64 `json:"refused_again"`
	// Tables are there if the sink is typed.
	Tables []view.Table `json:"tables,omitempty"`
}

func (c *recoverCmd) write(a *app, r recoverResult) error {
	if c.JSON {
		return writeJSON(a, r)
	}
	return r.write(a.stdout, c.Sink)
}

// verdict is the exit code: 1 if a record of the request is still missing.
func (r recoverResult) verdict(ctx context.Context) error {
	switch {
	case ctx.Err() != nil:
		return errInterrupted
	case r.Left-r.Live+r.Unrecoverable+r.Unsent+r.Refused > 0:
		return &exitError{code: exitRuntime}
	}
	return nil
}

func (r recoverResult) progress(sink string) string {
	return fmt.Sprintf("%s: %s rebuilt, %s left in %s", sink, groupedCount(r.Rebuilt, "position"), grouped(r.Left), groupedCount(int64(r.Windows), "window"))
}

func (r recoverResult) write(w io.Writer, sink string) error {
	var b strings.Builder
	fmt.Fprintf(&b, "rebuilt %s of %q in %s\n", groupedCount(r.Rebuilt, "position"), sink, groupedCount(int64(r.Windows), "window"))
	for _, line := range outcomeLines(r.Tables) {
		fmt.Fprintln(&b, line)
	}
	if r.Rejected > 0 {
		fmt.Fprintf(&b, "refused by the sink: %s\n", groupedCount(r.Rejected, "position"))
	}
	if r.Unrecoverable > 0 {
		fmt.Fprintf(&b, "LOST: %s were pruned from raw and are not in the sink\n", groupedCount(r.Unrecoverable, "position"))
	}
	if r.Unsent > 0 {
		fmt.Fprintf(&b, "refused before and not sent again: %s; run this again once the sink takes records\n", groupedCount(r.Unsent, "position"))
	}
	if r.Left > 0 {
		fmt.Fprintf(&b, "still missing: %s\n", groupedCount(r.Left, "position"))
	}
	if r.Live > 0 {
		fmt.Fprintf(&b, "of these a host may still deliver: %s; if no host runs any more, add --orphans\n", grouped(r.Live))
	}
	_, err := io.WriteString(w, b.String())
	return err
}
