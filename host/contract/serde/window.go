package serde

import (
	"fmt"

	"github.com/twg-io/twg/host/contract/spec"
)

// lastMillisecond ends the year 9999. Text that is read as a time lies far beyond.
const lastMillisecond = 253402300799999

// Window counts milliseconds from 1970. A time window's key does not have the end, so that equals the start.
type Window struct{ Start, End int64 }

// CutWindow splits a windowed key, which ends with the start, preceded in a session by the end.
// Without a kind of window, or a key, there is nothing to cut.
func CutWindow(kind string, key []byte) (inner []byte, w Window, err error) {
	if kind == "" || key == nil {
		return key, w, nil
	}
	at := len(key) - 8
	if kind == spec.SessionWindow {
		at -= 8
	}
	if at >= 0 {
		w = Window{Start: long(key[len(key)-8:]), End: long(key[at:])}
	}
	if at < 0 || w.Start < 0 || w.End < w.Start || w.End > lastMillisecond {
		return nil, w, fmt.Errorf("it does not end with a %s window; check key_window", kind)
	}
	return key[:at], w, nil
}
