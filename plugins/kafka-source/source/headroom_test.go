package source

import (
	"runtime"
	"runtime/metrics"
	"testing"
)

func TestHeadroomLastsAsLongAsTheFunction(t *testing.T) {
	var during int64
	WithHeadroom(func() { during = liveBytes() })
	if got := during - liveBytes(); got < headroomBytes*3/4 {
		t.Errorf("the collector saw %d more bytes, want about %d", got, headroomBytes)
	}
}

// liveBytes collects twice, which also empties every sync.Pool.
func liveBytes() int64 {
	runtime.GC()
	runtime.GC()
	s := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	metrics.Read(s)
	return int64(s[0].Value.Uint64())
}
