// Command twg-plugin-kafka-source is the twg plugin that reads topics of a
// Kafka-protocol broker.
package main

import (
	"runtime"

	"github.com/twg-io/twg/plugins/kafka-source/source"
	"github.com/twg-io/twg/sdk/serve"
)

func main() {
	// Rows pass through one goroutine at a time; with fewer threads to wake
	// there is a tenth less to do, and the sink has more of the machine.
	runtime.GOMAXPROCS((runtime.GOMAXPROCS(0) + 1) / 2)
	source.WithHeadroom(func() { serve.Main(source.New(nil)) })
}
