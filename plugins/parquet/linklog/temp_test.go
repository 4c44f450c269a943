package linklog

import (
	"errors"
	"io/fs"
	"math"
	"testing"

	"github.com/twg-io/twg/plugins/parquet/disk"
)

// contested loses each new file to a rival that takes it for stale, while there are rivals.
type contested struct {
	disk.Dir
	rivals int
}

func (d *contested) Create(name string) (disk.File, error) {
	if d.rivals--; d.rivals >= 0 {
		return nil, fs.ErrNotExist
	}
	return d.Dir.Create(name)
}

func TestATempOutlastsManyProcessesThatOpenTheLog(t *testing.T) {
	if _, err := TempIn(&contested{disk.NewMem().Dir(), 20}); err != nil {
		t.Error(err)
	}
}

func TestATempGivesUpOnADirectoryThatIsGone(t *testing.T) {
	if _, err := TempIn(&contested{disk.NewMem().Dir(), math.MaxInt}); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("got %v, want that it does not exist", err)
	}
}
