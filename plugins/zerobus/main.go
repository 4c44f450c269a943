// Command twg-plugin-zerobus is the sink for Delta tables behind Zerobus Ingest.
package main

import (
	"runtime"

	"github.com/twg-io/twg/plugins/zerobus/sink"
	"github.com/twg-io/twg/sdk/serve"
)

func main() {
	// Rows pass through one goroutine at a time, so more threads would only be more to wake.
	runtime.GOMAXPROCS((runtime.GOMAXPROCS(0) + 1) / 2)
	serve.Main(sink.New())
}
