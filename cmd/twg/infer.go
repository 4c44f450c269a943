package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"strings"

	"github.com/twg-io/twg/host/config"
	"github.com/twg-io/twg/host/contract/infer"
	"github.com/twg-io/twg/host/contract/sample"
	"github.com/twg-io/twg/host/contract/spec"
	"github.com/twg-io/twg/sdk"
)

type contractCmd struct {
	Infer inferCmd `cmd:"" help:"Print a first contract for a data file, a topic or a schema."`
}

type inferCmd struct {
	Name     string   `help:"The contract's name (default: that of the file, topic or subject)."`
	Brokers  []string `help:"Read --topic from these Kafka brokers. For TLS or a login, name a pipeline file instead." placeholder:"HOST:PORT"`
	Subject  string   `help:"Take the columns from this subject of a schema registry." placeholder:"NAME"`
	Registry string   `help:"The registry: its address, or its name in the pipeline file." placeholder:"URL"`
	Message  string   `help:"The Protobuf message or Avro record, if the schema has several." placeholder:"NAME"`
	sampleFlags
	File string `arg:"" optional:"" help:"JSON or CSV data (- reads standard input), a schema (.avsc, .proto, .schema.json), or a pipeline file (.hcl) whose source or registry is asked."`
}

func (c *inferCmd) Run(ctx context.Context, a *app) error {
	if err := cmp.Or(c.check(), c.checkOrigin()); err != nil {
		return err
	}
	result, err := c.infer(ctx, a)
	if err != nil {
		return err
	}
	text := c.registryBlock(result.Contract) + config.FormatContract(result.Contract, result.Remarks())
	if c.JSON {
		return writeJSON(a, inferredOf(result, text))
	}
	_, err = fmt.Fprint(a.stdout, text)
	return err
}

func (c *inferCmd) extension() string { return strings.ToLower(filepath.Ext(c.File)) }

func (c *inferCmd) checkOrigin() error {
	switch {
	case c.File != "" && len(c.Brokers) > 0, c.File != "" && c.extension() != ".hcl" && c.Subject+c.Topic != "":
		return usageError("infer reads one thing: a file, a topic or a subject. Only a pipeline file (.hcl) goes with --topic or --subject, in place of --brokers")
	case c.File == "" && c.Subject == "" && (c.Topic == "" || len(c.Brokers) == 0):
		return usageError("say what to read: a FILE, --brokers HOST:PORT --topic NAME, or --registry URL --subject NAME")
	}
	return nil
}

func (c *inferCmd) infer(ctx context.Context, a *app) (*infer.Result, error) {
	switch ext := c.extension(); {
	case ext == ".avsc" || ext == ".proto" || strings.HasSuffix(c.File, ".schema.json"):
		return c.ofSchema(ctx, nil, stem(c.File), spec.Schema{File: c.File, Message: c.Message})
	case ext == ".hcl":
		f, err := c.draft(ctx, a, c.File, c.Subject == "", config.NoSink, config.NoPipeline, config.UnknownContract)
		if err != nil {
			return nil, err
		}
		return c.ofService(ctx, a, f)
	case c.File == "":
		return c.ofService(ctx, a, &checkedFile{config: &config.Config{}})
	}
	s, err := c.fromFile(a, c.File, "")
	if err != nil {
		return nil, err
	}
	result, err := infer.Contract(c.name(stem(c.File)), s)
	return result, shown(exitUsage, nil, c.File, err)
}

// stem is a file's name without its directory and its extensions.
func stem(path string) string {
	name, _, _ := strings.Cut(filepath.Base(path), ".")
	return name
}

func (c *inferCmd) name(origin string) string { return cmp.Or(c.Name, infer.Name(origin, "records")) }

func (c *inferCmd) ofService(ctx context.Context, a *app, f *checkedFile) (*infer.Result, error) {
	if c.Subject != "" {
		return c.ofSubject(ctx, f.config, c.Subject)
	}
	s, origin, err := c.readTopic(ctx, a, f)
	if err != nil {
		return nil, err
	}
	result, err := infer.Contract(c.name(origin), s)
	if errors.Is(err, infer.ErrHasSchema) {
		if result, err = c.ofSubject(ctx, f.config, s.Records[0].Stream.Topic+"-value"); err == nil {
			result.NoteWindow(s)
		}
		return result, err
	}
	return result, shown(exitUsage, f.config.Secrets, origin, err)
}

func (c *inferCmd) readTopic(ctx context.Context, a *app, f *checkedFile) (s *sample.Sample, origin string, err error) {
	if c.File == "" {
		settings, _ := json.Marshal(map[string][]string{"brokers": c.Brokers, "topics": {c.Topic}}) // strings always can be
		s, err = c.fromSource(ctx, a, f.config, "kafka-source", sdk.NewSettings(settings))
		return s, c.Topic, err
	}
	p, err := c.pipeline(f)
	if err != nil {
		return nil, "", err
	}
	if topics := p.topics(); c.Topic == "" && len(topics) > 1 {
		return nil, "", usageError("name one of the topics with --topic: %s", f.config.Secrets.Hide(strings.Join(topics, ", ")))
	}
	s, err = c.fromPipeline(ctx, a, f, p)
	return s, cmp.Or(c.Topic, p.Name), err
}

// inferred is what --json prints.
type inferred struct {
	Name       string           `json:"name"`
	Format     spec.Format      `json:"format"`
	Envelope   string           `json:"envelope,omitempty"`
	PrimaryKey []string         `json:"primary_key,omitempty"`
	Columns    []inferredColumn `json:"columns"`
	Records    int              `json:"records"`
	Refused    int              `json:"refused"`
	Guesses    []infer.Guess    `json:"guesses"`
	HCL        string           `json:"hcl"`
}

type inferredColumn struct {
	Name     string       `json:"name"`
	Type     string       `json:"type"`
	Nullable bool         `json:"nullable"`
	From     string       `json:"from,omitempty"`
	Unit     sdk.TimeUnit `json:"unit,omitempty"`
}

func inferredOf(r *infer.Result, hcl string) inferred {
	c := r.Contract
	out := inferred{c.Name, c.Format, c.Envelope, c.PrimaryKey, nil, r.Records, r.Refused, append([]infer.Guess{}, r.Guesses...), hcl}
	for _, x := range c.Columns {
		out.Columns = append(out.Columns, inferredColumn{x.Name, x.Type.String(), x.Nullable, x.From, x.Unit})
	}
	return out
}
