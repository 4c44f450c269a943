package peers

import (
	"context"
	_ "embed"
	"os/exec"
	"strconv"
)

//go:embed bento.go.txt
var bentoMain string

var (
	telegrafModule = module{
		path: "github.com/influxdata/telegraf", version: "v1.37.2",
		tags: "custom,inputs.kafka_consumer,outputs.postgresql,parsers.value,parsers.influx",
	}
	bentoModule = module{path: "github.com/warpstreamlabs/bento", version: "v1.14.1", main: bentoMain}
)

func telegraf(connections int) func(context.Context) (Runner, string, error) {
	return func(ctx context.Context) (Runner, string, error) {
		program, version, err := telegrafModule.find(ctx)
		return &Process{Command: func(j Job) (*exec.Cmd, error) {
			_, err := j.write("telegraf.conf", "${pool}", strconv.Itoa(connections))
			return exec.Command(program, "--config", "telegraf.conf"), err
		}}, version, err
	}
}

func bento(ctx context.Context) (Runner, string, error) {
	program, version, err := bentoModule.find(ctx)
	return &Process{Command: func(j Job) (*exec.Cmd, error) {
		_, err := j.write("bento.yaml")
		return exec.Command(program, "-c", "bento.yaml"), err
	}}, version, err
}
