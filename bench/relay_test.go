package main

import (
	"strings"
	"testing"
	"testing/iotest"
	"testing/synctest"
	"time"
)

func TestDelaysDoNotAddUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var got strings.Builder
		began := time.Now()
		copyLate(&got, iotest.OneByteReader(strings.NewReader("answers")), distance)
		if took := time.Since(began); took != distance || got.String() != "answers" {
			t.Errorf("got %q after %s", got.String(), took)
		}
	})
}
