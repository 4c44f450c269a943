package socket

import (
	"net"
	"os/exec"
	"runtime"
	"sync/atomic"
	"testing"
	"time"
)

// The byte comes from another process, so that this one is idle until then.
func TestWorkThatARecordStartsIsPreempted(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	near, far, err := pair("unix")
	if err != nil {
		t.Fatal(err)
	}
	defer near.Close()
	defer far.Close()
	sender := exec.Command("sh", "-c", "sleep 0.3; echo")
	if sender.Stdout, err = far.(*net.UnixConn).File(); err != nil || sender.Start() != nil {
		t.Fatal("start the sender:", err)
	}
	defer sender.Wait()
	if _, err := Direct(near).Read(make([]byte, 1)); err != nil {
		t.Fatal(err)
	}
	var served atomic.Bool
	go served.Store(true)
	for began := time.Now(); !served.Load(); {
		if time.Since(began) > 20*time.Second {
			t.Fatal("the other goroutine does not get to run")
		}
	}
}
