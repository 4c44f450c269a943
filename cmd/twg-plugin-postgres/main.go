// Command twg-plugin-postgres is the PostgreSQL sink.
package main

import (
	"runtime"

	"github.com/twg-io/twg/plugins/postgres/sink"
	"github.com/twg-io/twg/sdk/serve"
)

func main() {
	// The server has most of the work, and fewer threads mean fewer wake-ups.
	runtime.GOMAXPROCS((runtime.GOMAXPROCS(0) + 1) / 2)
	serve.Main(sink.New())
}
