package login

import (
	"fmt"
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/sasl"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	"github.com/twmb/franz-go/pkg/sasl/scram"

	"github.com/twg-io/twg/sdk"
)

// SASL says how to authenticate.
type SASL struct {
	Mechanism string `twg:"mechanism" default:"scram-sha-512" validate:"oneof=plain|scram-sha-256|scram-sha-512|oauthbearer|aws-msk-iam" doc:"scram-sha-512, scram-sha-256, or with tls plain, oauthbearer, aws-msk-iam"`
	// An empty user or password counts as given: env("NAME", "") passes validate.
	User     *string `twg:"user" doc:"plain and scram: user name"`
	Password *string `twg:"password,sensitive" doc:"plain and scram: password"`

	TokenFile    string            `twg:"token_file" doc:"oauthbearer: a file that holds the token, read for each login"`
	TokenURL     string            `twg:"token_url" doc:"oauthbearer, instead of token_file: the endpoint that issues tokens for client credentials"`
	ClientID     string            `twg:"client_id" doc:"with token_url: the client's id"`
	ClientSecret string            `twg:"client_secret,sensitive" doc:"with token_url: the client's secret"`
	Scopes       []string          `twg:"scopes" doc:"with token_url: scopes to ask for"`
	Audience     string            `twg:"audience" doc:"with token_url: audience to ask for"`
	Extensions   map[string]string `twg:"extensions" doc:"oauthbearer: SASL extensions, such as Confluent Cloud's logicalCluster and identityPoolId"`

	Profile string `twg:"profile" doc:"aws-msk-iam: a profile of the AWS configuration files; empty: the default credential chain"`
	RoleARN string `twg:"role_arn" doc:"aws-msk-iam: a role to assume with those credentials"`
}

const (
	oauthBearer = "oauthbearer"
	mskIAM      = "aws-msk-iam"
)

// Login returns the mechanism for one client.
func (s *SASL) Login() sasl.Mechanism {
	switch s.Mechanism {
	case oauthBearer:
		return s.bearer()
	case mskIAM:
		return s.iam(nil)
	case "plain":
		return plain.Auth{User: *s.User, Pass: *s.Password}.AsMechanism()
	case "scram-sha-256":
		return scram.Auth{User: *s.User, Pass: *s.Password}.AsSha256Mechanism()
	}
	return scram.Auth{User: *s.User, Pass: *s.Password}.AsSha512Mechanism()
}

// Check finds mistakes in the settings. It asks nobody and opens no file.
func (s *SASL) Check(encrypted bool) sdk.Diagnostics {
	if d := s.checkNames(); d != nil {
		return d
	}
	return slices.Concat(s.checkTokenURL(), s.checkExtensions(), s.checkEncryption(encrypted))
}

// form names a way to log in, and the settings that it needs and allows.
func (s *SASL) form() (name string, needed, allowed []string) {
	name = fmt.Sprintf("Mechanism %q", s.Mechanism)
	switch {
	case s.Mechanism == mskIAM:
		return name, nil, []string{"profile", "role_arn"}
	case s.Mechanism != oauthBearer:
		return name, []string{"user", "password"}, nil
	case s.TokenFile != "":
		return name + " with token_file", nil, []string{"token_file", "extensions"}
	}
	return name + " without token_file", []string{"token_url", "client_id", "client_secret"}, []string{"scopes", "audience", "extensions"}
}

// checkNames reports the first setting that is out of place or missing: the
// others usually follow from the same mistake.
func (s *SASL) checkNames() sdk.Diagnostics {
	form, needed, allowed := s.form()
	given := s.given()
	for _, name := range slices.Sorted(maps.Keys(given)) {
		if given[name] && !slices.Contains(needed, name) && !slices.Contains(allowed, name) {
			return mistake("Setting of another way to log in", fmt.Sprintf("%s does not use %s. Remove it, or change mechanism.", form, name), "sasl", name)
		}
	}
	for _, name := range needed {
		if !given[name] {
			return mistake("Missing setting", fmt.Sprintf("%s needs %s.", form, name), "sasl", name)
		}
	}
	return nil
}

func (s *SASL) given() map[string]bool {
	return map[string]bool{
		"user": s.User != nil, "password": s.Password != nil,
		"token_file": s.TokenFile != "", "token_url": s.TokenURL != "", "client_id": s.ClientID != "", "client_secret": s.ClientSecret != "",
		"scopes": len(s.Scopes) > 0, "audience": s.Audience != "", "extensions": len(s.Extensions) > 0,
		"profile": s.Profile != "", "role_arn": s.RoleARN != "",
	}
}

func (s *SASL) checkEncryption(encrypted bool) sdk.Diagnostics {
	switch {
	case encrypted:
	case s.Mechanism == "plain":
		return warning("Password sent in the clear", "Without a tls block, plain shows the password to whoever sees the connection. Add tls, or use scram-sha-512.", "sasl", "mechanism")
	case s.Mechanism == oauthBearer, s.Mechanism == mskIAM:
		return warning("Token sent in the clear", "Without tls, whoever sees the connection can log in with its token. Add tls = {}.", "sasl", "mechanism")
	}
	return nil
}
