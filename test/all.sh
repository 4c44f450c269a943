#!/usr/bin/env bash
# What "make test" runs: everything that shows that twg works, on a machine
# that has Go and nothing else. What it sets up lies in the test cache. With
# names of steps it runs only those: test/all.sh lint world
set -euo pipefail
cd "$(dirname "$0")/.."
. test/steps.sh
only "$@"

# The code chooses the cases of property tests, so that a second run meets what the first did.
export RAPID_SEED=${RAPID_SEED:-$(git grep -h '' -- '*.go' | cksum | cut -d' ' -f1)}
# So does the host's code for the simulated world.
export WORLD_SEED=${SEED:-$(cat host/*/*.go | cksum | cut -d' ' -f1)}

layout() {
  local unformatted
  unformatted=$(find . -name '*.go' -not -path './test/.cache/*' -exec gofmt -l {} +)
  [ -z "$unformatted" ] || { echo "not formatted; run make fmt: $unformatted"; return 1; }
}
build() { make build; }
golangci() { GOGC=400 go run github.com/golangci/golangci-lint/v2/cmd/golangci-lint@v2.15.0 run --allow-serial-runners "$@"; }
lint() { golangci ./...; }
# The files that only builds with fault points or a flaw have.
lint_tagged() {
  local tagged=(-E '^//go:build (faults|unguarded|mutant_)' -- '*.go')
  golangci --disable unused --build-tags "$(git grep -h "${tagged[@]}" | cut -d' ' -f2 | sort -u | paste -sd,)" \
    $(git grep -l "${tagged[@]}" | xargs dirname | sort -u)
}
fetch() { go run ./test/services/cmd fetch; }

# The fuzz targets' seeds run with the tests. Packages that need a server start it, so
# each package runs once.
# HCL, Arrow and CEL are costly to compile twice: make soak has their users' races.
mapfile -t with_race < <(go list ./host/... ./sdk/... ./internal/wire/... | grep -vE 'host/(config|contract)|sdk/table')
# These only compute, or test the tests, and the detector makes them ten times slower.
computing='^Test(WorldHasTeeth|WorldRepeats|.*Sawtooth|WrongSinksFail|WrongSourcesFail)$|^TestRightPluginsPass$/^sink'
race() { go test -race -short -timeout 40m -skip "$computing" "${with_race[@]}"; }
computing() { go test -run "$computing" ./host/pipeline ./host/flow ./sdk/plugintest; }
others() {
  go test -p 3 -tags services -timeout 40m $(comm -23 <(go list ./... | sort) <(go list "${with_race[@]}" | sort))
}

packaging() { packaging/lint.sh; } # test/install, among the others, runs the archive
alerts() { test/monitoring/check.sh; }
quickstart() {
  make run | tee "$logs/run.txt"
  grep -qx 'delivered 1707 records' "$logs/run.txt" &&
    grep -q '^The strongest of the 1707 earthquakes' "$logs/run.txt" &&
    diff <(grep -A5 '^place  ' README.md) <(grep -A5 '^place  ' "$logs/run.txt")
}

faults() { go run ./test/faults -dir "out/${FUNCNAME[1]}" -seed "${SEED:-7}" "$@"; }
kills() { faults -kills 10; }
kills_two_hosts() { faults -kills 10 -broker kafka -hosts 2; }
kills_postgres() { faults -kills 5 -broker kafka -sink postgres -sleepers 4; }
kills_raw_first() { faults -kills 10 -topology raw-first; }
kills_typed() { faults -kills 6 -topology typed -mode upsert -sleepers 0; }

world() { GOGC=400 go test ./host/pipeline -run 'World$' -steps 100000 -timeout 30m; }
mutants() { test/mutants.sh; }

test/setup.sh
step layout
step build
step lint
step fetch
finish # what is quick comes first, and the others need it
step race
step others
step lint_tagged
step alerts
step packaging
step quickstart
step kills
step computing
step world
step kills_two_hosts
step mutants
step kills_postgres
step kills_raw_first
step kills_typed
finish
printf '\nAll of it passed, in %s s.\n' "$SECONDS"
