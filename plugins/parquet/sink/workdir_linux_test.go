package sink

import (
	"os"
	"testing"

	"github.com/twg-io/twg/sdk"
)

func TestADeletedWorkingDirectoryIsNamedAndNotWaitedFor(t *testing.T) {
	w, gone := world{t: t}, t.TempDir()
	t.Chdir(gone)
	w.must(os.Remove(gone))
	s := New()
	configure(t, s, "./lake", "")
	_, err := s.Open(t.Context(), sdk.Session{})
	w.fails(err, "the directory in which twg was started has been deleted")
	if sdk.KindOf(err) != sdk.KindFatal {
		t.Errorf("%v is %s", err, sdk.KindOf(err))
	}
}
