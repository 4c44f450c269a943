// Command twg-plugin-zerobus is the sink for Delta tables behind Zerobus Ingest.
package main

import (
	"github.com/twg-io/twg/plugins/zerobus/sink"
	"github.com/twg-io/twg/sdk/serve"
)

func main() { serve.Main(sink.New()) }
