package main

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"google.golang.org/grpc/codes"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/descriptorpb"

	"github.com/twg-io/twg/plugins/zerobus/zerobustest"
)

// The vendor's clients name types in these ways, mark fields as proto3_optional beside
// required ones, and do not call a map's entry after its field.
func TestTheFakeTakesTheDescriptorsOfOtherClients(t *testing.T) {
	for _, scope := range []string{"", ".Order.", ".shop.v1.Order."} {
		w := newWorld(t, "id BIGINT NOT NULL, tags MAP<STRING, INT>", zerobustest.Options{})
		descriptor := must(proto.Marshal(parse(&descriptorpb.DescriptorProto{}, `name:"Order"
			field{name:"id" number:1 label:LABEL_REQUIRED type:TYPE_INT64}
			field{name:"tags" number:2 label:LABEL_REPEATED type:TYPE_MESSAGE type_name:"`+scope+`OrderTagsEntry"}
			nested_type{name:"OrderTagsEntry" options{map_entry:true}
				field{name:"key" number:1 label:LABEL_OPTIONAL type:TYPE_STRING}
				field{name:"value" number:2 label:LABEL_OPTIONAL type:TYPE_INT32 proto3_optional:true}}`)))
		ctx, client := w.rawClient()
		_, code := converse(must(client.EphemeralStream(ctx)),
			fmt.Sprintf(`create_stream{table_name:%q record_type:PROTO descriptor_proto:%q}`, orders, descriptor),
			fmt.Sprintf(`ingest_record{offset_id:0 proto_encoded_record:%q}`, number(1, 7)+nested(2, nested(1, "a")+number(2, 1))))
		if code != codes.OK {
			t.Errorf("scope %q: %s", scope, code)
		}
		w.wantColumn(orders, "tags", "map[a:1]")
	}
}

// The vendor's tools read these members; the sink goes by type_json.
func TestTheFakeDescribesTablesForOtherClients(t *testing.T) {
	w := newWorld(t, "a BIGINT, b INT, c DECIMAL(9,2), d MAP<STRING, ARRAY<STRUCT<X: TINYINT NOT NULL, y: DATE>>>", zerobustest.Options{})
	var grant struct {
		Token string `json:"access_token"`
	}
	form := url.Values{"grant_type": {"client_credentials"}, "scope": {"all-apis"}}
	req := must(http.NewRequestWithContext(t.Context(), http.MethodPost, w.WorkspaceURL+"/oidc/v1/token", strings.NewReader(form.Encode())))
	req.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	req.SetBasicAuth(zerobustest.ClientID, zerobustest.ClientSecret)
	w.ask(req, &grant)

	var table struct {
		Catalog string `json:"catalog_name"`
		Schema  string `json:"schema_name"`
		Name    string
		Columns []struct {
			Kind string `json:"type_name"`
			Text string `json:"type_text"`
		}
	}
	req = must(http.NewRequestWithContext(t.Context(), http.MethodGet, w.WorkspaceURL+"/api/2.1/unity-catalog/tables/"+orders, nil))
	req.Header.Set("Authorization", "Bearer "+grant.Token)
	w.ask(req, &table)
	const want = "{main shop orders [{LONG bigint} {INT int} {DECIMAL decimal(9,2)} {MAP map<string,array<struct<X:tinyint,y:date>>>}]}"
	if got := fmt.Sprint(table); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func (w *world) ask(req *http.Request, answer any) {
	resp, err := (&http.Transport{DisableKeepAlives: true}).RoundTrip(req)
	w.check(err)
	defer resp.Body.Close()
	w.check(json.NewDecoder(resp.Body).Decode(answer))
}
