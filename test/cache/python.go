package cache

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
)

// Python returns the python of a virtual environment that has what a file of
// requirements lists. Only the first call for them needs a package index.
func Python(name, requirements string) (string, error) {
	kept, err := Dir()
	if err != nil {
		return "", err
	}
	want, err := os.ReadFile(requirements)
	if err != nil {
		return "", err
	}
	venv := filepath.Join(kept, name+"-"+strings.Join(regexp.MustCompile(`[\w.]+`).FindAllString(string(want), -1), "-"))
	return filepath.Join(venv, "bin", "python"), install(venv, requirements)
}

func install(venv, requirements string) error {
	done := filepath.Join(venv, "complete")
	if _, err := os.Stat(done); err == nil {
		return nil
	}
	for _, cmd := range []*exec.Cmd{
		exec.Command("python3", "-m", "venv", "--clear", venv),
		exec.Command(filepath.Join(venv, "bin", "pip"), "install", "--quiet", "--disable-pip-version-check", "-r", requirements),
	} {
		if out, err := cmd.CombinedOutput(); err != nil {
			return fmt.Errorf("%s: %w\n%s", cmd, err, out)
		}
	}
	return os.WriteFile(done, nil, 0o600)
}
