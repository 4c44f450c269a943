package schemaregistry

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"

	"github.com/twg-io/twg/test/cache"
	"github.com/twg-io/twg/test/services/daemon"
)

const apicurioVersion = "2.6.13.Final"

// Apicurio is a real registry that keeps its schemas in memory.
type Apicurio struct {
	*daemon.Process
	// URL is where it speaks Confluent's API.
	URL string
}

// StartApicurio needs Java, and for its first run Maven. The log goes into dir.
func StartApicurio(ctx context.Context, dir string) (*Apicurio, error) {
	jar, err := application(ctx)
	if err != nil {
		return nil, fmt.Errorf("fetch Apicurio: %w", err)
	}
	port, err := daemon.FreePort()
	if err != nil {
		return nil, err
	}
	cmd := exec.Command("java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx512m",
		"-Dquarkus.http.host=127.0.0.1", fmt.Sprint("-Dquarkus.http.port=", port), "-jar", jar)
	cmd.Dir = dir
	a := &Apicurio{URL: fmt.Sprintf("http://127.0.0.1:%d/apis/ccompat/v7", port)}
	if a.Process, err = daemon.Start(cmd, "Apicurio", filepath.Join(dir, "apicurio.log"), syscall.SIGKILL); err != nil {
		return nil, err
	}
	if err := a.Ready(ctx, a.answers); err != nil {
		a.Kill()
		return nil, err
	}
	return a, nil
}

func (a *Apicurio) answers(ctx context.Context) error {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, a.URL+"/subjects", nil)
	if err != nil {
		return err
	}
	answer, err := http.DefaultClient.Do(req)
	if err != nil {
		return err
	}
	defer answer.Body.Close()
	if answer.StatusCode != http.StatusOK {
		return errors.New(answer.Status)
	}
	return nil
}

// application returns the jar in the test cache.
func application(ctx context.Context) (string, error) {
	kept, err := cache.Dir()
	if err != nil {
		return "", err
	}
	jar := filepath.Join(kept, "apicurio-"+apicurioVersion, "apicurio-registry-app-"+apicurioVersion+"-runner.jar")
	if _, err := os.Stat(jar); err == nil {
		return jar, nil
	}
	return jar, unpack(ctx, filepath.Dir(jar))
}

// unpack gives dir its name only once it is complete.
func unpack(ctx context.Context, dir string) error {
	tmp, err := os.MkdirTemp(filepath.Dir(dir), "apicurio-fetch-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(tmp)
	app := filepath.Join(tmp, "app")
	cmd := exec.CommandContext(ctx, "mvn", "-B", "-q", "org.apache.maven.plugins:maven-dependency-plugin:3.8.1:unpack",
		"-Dartifact=io.apicurio:apicurio-registry-app:"+apicurioVersion+":tar.gz:all", "-DoutputDirectory="+app)
	cmd.Dir = tmp
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("mvn: %w\n%s", err, out)
	}
	return os.Rename(app, dir)
}
