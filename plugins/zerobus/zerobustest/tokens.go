package zerobustest

import (
	"encoding/json"
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// A token spells out its generation, end and scope, so it outlives a restart.
const (
	tokenFormat  = "fake-token.%d.%d.%s"
	catalogScope = "catalog"
)

// FailTokens answers the next requests for a token with these HTTP statuses.
func (s *Server) FailTokens(statuses ...int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.tokenFaults = statuses
}

func (s *Server) issueToken(w http.ResponseWriter, r *http.Request) {
	id, secret, _ := r.BasicAuth()
	scope := requestedScope(r)
	s.mu.Lock()
	defer s.mu.Unlock()
	switch s.counts.Tokens++; {
	case len(s.tokenFaults) > 0:
		http.Error(w, "scripted failure for "+secret, s.tokenFaults[0])
		s.tokenFaults = s.tokenFaults[1:]
	case id != ClientID || secret != ClientSecret:
		http.Error(w, `{"error":"invalid_client"}`, http.StatusUnauthorized)
	case scope == "":
		http.Error(w, `{"error":"invalid_request"}`, http.StatusBadRequest)
	default:
		token := fmt.Sprintf(tokenFormat, s.generation, time.Now().Add(time.Hour).Unix(), scope)
		lifetime := []any{3600, "3600"}[s.counts.Tokens%2] // both occur
		answer(w, object{"access_token": token, "token_type": "Bearer", "expires_in": lifetime})
	}
}

var resource = regexp.MustCompile(`^api://databricks/workspaces/[^/]+/zerobusDirectWriteApi$`)

// requestedScope is a table, catalogScope, or empty for a request that is wrong.
func requestedScope(r *http.Request) string {
	switch {
	case r.PostFormValue("grant_type") != "client_credentials" || r.PostFormValue("scope") != "all-apis":
		return ""
	case r.PostFormValue("resource") == "":
		return catalogScope
	case !resource.MatchString(r.PostFormValue("resource")):
		return ""
	}
	return grantedTable(r.PostFormValue("authorization_details"))
}

func grantedTable(details string) string {
	var asked []struct {
		Type                   string
		Object                 string `json:"object_type"`
		Path                   string `json:"object_full_path"`
		Privileges, Operations []string
	}
	if json.Unmarshal([]byte(details), &asked) != nil || len(asked) != 3 {
		return ""
	}
	const want = "[{%[1]s CATALOG %[2]s [USE CATALOG] []} {%[1]s SCHEMA %[2]s.%[3]s [USE SCHEMA] []} {%[1]s TABLE %[2]s.%[3]s.%[4]s [SELECT MODIFY] [zerobuswrite]}]"
	if p := strings.Split(asked[2].Path, "."); len(p) != 3 || fmt.Sprint(asked) != fmt.Sprintf(want, "unity_catalog_privileges", p[0], p[1], p[2]) {
		return ""
	}
	return asked[2].Path
}

func (s *Server) authorize(authorization, scope string) error {
	generation, end, granted := 0, int64(0), ""
	_, err := fmt.Sscanf(authorization, "Bearer "+tokenFormat, &generation, &end, &granted)
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case err != nil || generation != s.generation || time.Now().Unix() >= end:
		return status.Error(codes.Unauthenticated, "the token is invalid or has expired")
	case granted != scope:
		return status.Error(codes.PermissionDenied, "the token is for something else")
	}
	return nil
}
