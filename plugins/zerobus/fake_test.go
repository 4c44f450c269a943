package main

import (
	"context"
	"fmt"
	"io"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"github.com/twg-io/twg/plugins/zerobus/delta"
	"github.com/twg-io/twg/plugins/zerobus/workspace"
	"github.com/twg-io/twg/plugins/zerobus/zerobuspb"
	"github.com/twg-io/twg/plugins/zerobus/zerobustest"
)

func (w *world) rawClient() (context.Context, zerobuspb.ZerobusClient) {
	ws := workspace.New(workspace.Config{URL: must(url.Parse(w.WorkspaceURL)), ID: "1", ClientID: zerobustest.ClientID, ClientSecret: zerobustest.ClientSecret})
	token := must(ws.WriteToken(orders).Get(w.t.Context()))
	conn := must(grpc.NewClient(strings.Replace(w.Endpoint, "http:", "passthrough:/", 1), grpc.WithNoProxy(), grpc.WithTransportCredentials(insecure.NewCredentials())))
	w.t.Cleanup(func() { conn.Close() })
	return metadata.AppendToOutgoingContext(w.t.Context(), "authorization", "Bearer "+token, zerobuspb.TableHeader, orders), zerobuspb.NewZerobusClient(conn)
}

// converse sends requests in protobuf's text format, and returns the first answer and the status.
func converse[Q, A any](call grpc.BidiStreamingClient[Q, A], requests ...string) (*A, codes.Code) {
	for _, text := range requests {
		_ = call.SendMsg(parse(any(new(Q)).(proto.Message), text))
	}
	_ = call.CloseSend()
	first, err := call.Recv()
	for err == nil {
		_, err = call.Recv()
	}
	if err == io.EOF {
		err = nil
	}
	return first, status.Code(err)
}

const createJSON = `create_stream{table_name:"` + orders + `" record_type:JSON}`

func record(offset int, value string) string {
	return fmt.Sprintf(`ingest_record{offset_id:%d json_record:'%s'}`, offset, value)
}

func TestTheFakeIsStrict(t *testing.T) {
	w := plainWorld(t)
	ctx, client := w.rawClient()
	createProto := func(descriptor string) string {
		return fmt.Sprintf(`create_stream{table_name:%q record_type:PROTO descriptor_proto:%q}`, orders, descriptor)
	}
	for name, requests := range map[string][]string{
		"no create":      {record(0, `{"id":1}`)},
		"no descriptor":  {createProto("")},
		"bad descriptor": {createProto("x")},
		"wrong number":   {createProto(nested(1, "Row") + nested(2, nested(1, "id")+number(3, 2)+number(4, 2)+number(5, 3)))},
		"offset gap":     {createJSON, record(1, `{"id":1}`)},
		"wrong type":     {createJSON, `ingest_record{offset_id:0 proto_encoded_record:"\x08\x01"}`},
		"no coercion":    {createJSON, record(0, `{"id":"1"}`)},
		"half a batch":   {createJSON, `ingest_record_batch{offset_id:0 json_batch{records:['{"id":1}','{}']}}`},
	} {
		if _, code := converse(must(client.EphemeralStream(ctx)), requests...); code != codes.InvalidArgument {
			t.Errorf("%s: %s", name, code)
		}
	}
	if _, code := converse(must(client.EphemeralStream(ctx)), createJSON, record(0, strings.Repeat("x", 10<<20))); code != codes.OutOfRange {
		t.Errorf("too large: %s", code)
	}
	if _, code := converse(must(client.EphemeralStream(t.Context())), createJSON); code != codes.Unauthenticated {
		t.Errorf("no token: %s", code)
	}
	w.wantColumn(orders, "id", "")
}

func TestTheFakeResumesPersistentStreams(t *testing.T) {
	w := plainWorld(t)
	ctx, client := w.rawClient()
	w.Script(orders, accepted(zerobustest.Store(2), zerobustest.Ack(0), zerobustest.Fail(codes.Unavailable))...)
	created, _ := converse(must(client.PersistentStream(ctx)), "create_stream{"+createJSON+"}", record(0, `{"id":0}`), record(1, `{"id":1}`))
	id := fmt.Sprintf("stream_id:%q", created.GetCreateStreamResponse().GetStreamId())
	resumed, code := converse(must(client.PersistentStream(ctx)), "resume_stream{record_type:JSON "+id+"}", record(2, `{"id":2}`))
	if code != codes.OK || resumed.GetResumeStreamResponse().GetLastCommittedOffset() != 1 {
		t.Errorf("resume: %v, %s", resumed, code)
	}
	w.wantColumn(orders, "id", "0 1 2")
	must(client.RetireStream(ctx, parse(&zerobuspb.RetireStreamRequest{}, fmt.Sprintf("table_name:%q %s", orders, id))))
	for _, gone := range []string{id, `stream_id:"unknown"`} {
		if _, code := converse(must(client.PersistentStream(ctx)), "resume_stream{record_type:JSON "+gone+"}"); code != codes.NotFound {
			t.Errorf("%s: %s", gone, code)
		}
	}
}

func TestTheFakesLogSurvivesATornWrite(t *testing.T) {
	opt := zerobustest.Options{Dir: t.TempDir(), Tables: []delta.Table{ordersTable(plainColumns)}}
	for _, want := range []string{"0 1", "0 0 1"} {
		w := &world{t: t, Server: must(zerobustest.Start(opt))}
		ctx, client := w.rawClient()
		converse(must(client.EphemeralStream(ctx)), createJSON, record(0, `{"id":0}`), record(1, `{"id":1}`))
		w.Close()
		w.wantColumn(orders, "id", want)
		log := filepath.Join(opt.Dir, orders+".log")
		w.check(os.Truncate(log, must(os.Stat(log)).Size()-1))
	}
}

func TestMistakesInSQL(t *testing.T) {
	for text, want := range map[string]string{
		"":                                `line 1: expected CREATE, found ""`,
		"create table t (a int)":          `line 1: expected catalog.schema.table, found "t"`,
		"create table a.b.c (\na text)":   `line 2: expected a type, found "text"`,
		"create table a.b.c (a array<int": `line 1: expected >, found ""`,
	} {
		if _, err := zerobustest.ParseSQL(text); fmt.Sprint(err) != want {
			t.Errorf("%q: %v, want %s", text, err, want)
		}
	}
}
