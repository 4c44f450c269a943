package login

import (
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// mskHost is only signed, never dialled.
const mskHost = "b-1.demo.abc123.c2.kafka.eu-west-1.amazonaws.com:9098"

// fakeAWS hides the machine's own AWS settings, switches the lookup of instance
// metadata off, and points every endpoint at a server of the test.
func fakeAWS(t *testing.T) (url string) {
	for _, kv := range os.Environ() {
		if name, _, _ := strings.Cut(kv, "="); strings.HasPrefix(name, "AWS_") {
			t.Setenv(name, "")
		}
	}
	url = serve(t, func(w http.ResponseWriter, r *http.Request) {
		const expires = "2999-01-01T00:00:00Z"
		switch action := r.FormValue("Action"); {
		case r.URL.Path == "/container":
			fmt.Fprintf(w, `{"AccessKeyId":"container","SecretAccessKey":"hush","Token":"session","Expiration":%q}`, expires)
		case r.FormValue("RoleSessionName") == sessionName:
			fmt.Fprintf(w, `<%[1]sResponse><%[1]sResult><Credentials><AccessKeyId>%[1]s</AccessKeyId><SecretAccessKey>hush</SecretAccessKey>`+
				`<SessionToken>session</SessionToken><Expiration>%[2]s</Expiration></Credentials></%[1]sResult></%[1]sResponse>`, action, expires)
		default:
			t.Errorf("unexpected request %s %v", r.URL, r.Form)
		}
	})
	t.Setenv("AWS_EC2_METADATA_DISABLED", "true")
	t.Setenv("AWS_EC2_METADATA_SERVICE_ENDPOINT", url)
	t.Setenv("AWS_ENDPOINT_URL_STS", url)
	t.Setenv("AWS_CONFIG_FILE", filepath.Join(t.TempDir(), "config"))
	t.Setenv("AWS_SHARED_CREDENTIALS_FILE", filepath.Join(t.TempDir(), "credentials"))
	return url
}

// only is an HTTP client that refuses every server but one.
type only string

func (url only) Do(r *http.Request) (*http.Response, error) {
	if "http://"+r.URL.Host != string(url) {
		return nil, fmt.Errorf("%s is not the test's server", r.URL.Host)
	}
	return http.DefaultTransport.RoundTrip(r)
}

func setKeys(t *testing.T, _ string) {
	t.Setenv("AWS_ACCESS_KEY_ID", "environment")
	t.Setenv("AWS_SECRET_ACCESS_KEY", "hush")
	t.Setenv("AWS_SESSION_TOKEN", "session")
}

func TestAWSCredentials(t *testing.T) {
	const role = "arn:aws:iam::123456789012:role/reader"
	for key, c := range map[string]struct {
		role    string
		prepare func(t *testing.T, url string)
	}{
		"environment": {"", setKeys},
		"AssumeRole":  {role, setKeys},
		"container":   {"", func(t *testing.T, url string) { t.Setenv("AWS_CONTAINER_CREDENTIALS_FULL_URI", url+"/container") }},
		"AssumeRoleWithWebIdentity": {"", func(t *testing.T, _ string) {
			t.Setenv("AWS_ROLE_ARN", role)
			t.Setenv("AWS_WEB_IDENTITY_TOKEN_FILE", write(t, filepath.Join(t.TempDir(), "token"), "jwt"))
		}},
	} {
		t.Run(key, func(t *testing.T) {
			url := fakeAWS(t)
			c.prepare(t, url)
			_, first, err := (&SASL{Mechanism: mskIAM, RoleARN: c.role}).iam(only(url)).Authenticate(t.Context(), mskHost)
			for _, want := range []string{`"x-amz-credential":"` + key + "/", "/eu-west-1/kafka-cluster/", `"x-amz-security-token":"session"`, `"x-amz-signature"`} {
				if !strings.Contains(string(first), want) {
					t.Errorf("%s (%v) lacks %s", first, err, want)
				}
			}
		})
	}
}

func TestAWSProfileIsReadAgain(t *testing.T) {
	m := (&SASL{Mechanism: mskIAM, Profile: "p"}).iam(only(fakeAWS(t)))
	for _, key := range []string{"FIRST", "SECOND"} {
		write(t, os.Getenv("AWS_SHARED_CREDENTIALS_FILE"), "[p]\naws_secret_access_key=hush\naws_access_key_id="+key)
		if _, first, err := m.Authenticate(t.Context(), mskHost); !strings.Contains(string(first), key) {
			t.Errorf("%s (%v) lacks %s", first, err, key)
		}
	}
}

func TestAWSSaysWhatIsMissing(t *testing.T) {
	m := (&SASL{Mechanism: mskIAM}).iam(only(fakeAWS(t)))
	for _, want := range []string{"AWS_ACCESS_KEY_ID", "AWS_REGION"} {
		if _, _, err := m.Authenticate(t.Context(), "kafka.example:9098"); !errors.Is(err, ErrCredentials) || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want it to name %s", err, want)
		}
		setKeys(t, "")
	}
}

func TestMechanismNames(t *testing.T) {
	for setting, want := range map[string]string{mskIAM: "AWS_MSK_IAM", oauthBearer: "OAUTHBEARER"} {
		if got := (&SASL{Mechanism: setting}).Login().Name(); got != want {
			t.Errorf("%s logs in by %s", setting, got)
		}
	}
}
