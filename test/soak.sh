#!/usr/bin/env bash
# What "make soak" runs: what finds rare faults and takes longer than make test.
# SEED= chooses other moments; with names of steps it runs only those.
set -euo pipefail
cd "$(dirname "$0")/.."
BESIDE=${BESIDE:-3}
. test/steps.sh
only "$@"

faults() { go run ./test/faults -dir "out/${FUNCNAME[1]}" -seed "${SEED:-7}" "$@"; }
kills() { faults -kills 100; }
kills_two_hosts() { faults -kills 100 -broker kafka -hosts 2; }
kills_postgres() { faults -kills 100 -broker kafka -sink postgres; }
kills_zerobus() { faults -kills 100 -sink zerobus; }
kills_named() { faults -kills 100 -positions store -hosts 2; }
kills_raw_first() { faults -kills 100 -topology raw-first; }
kills_append() { faults -kills 100 -topology typed -mode append -rate 400; }
kills_upsert() { faults -kills 100 -topology typed -mode upsert -hosts 2 -rate 400; }
kills_typed_secondaries() { faults -kills 100 -topology raw-first -mode upsert -rate 300; }
kills_lanes() { faults -kills 200 -topology lanes -rate 150; }
kills_racing() { faults -kills 20 -topology lanes -rate 100 -race; }
# Tests with the tag "soak" have names that begin with TestSoak.
slow_tests() { go test -tags services,soak -timeout 30m -run '^TestSoak' $(git grep -lE '^//go:build .*soak' -- '*.go' | xargs dirname | sort -u | sed 's|^|./|'); }
# The tests that call rapid.Check, with new cases in every run.
properties() {
  local files names
  files=$(git grep -lF rapid.Check -- '*_test.go')
  names=$(awk -F'[ (]' '/^func / { name = $2 } /rapid\.Check/ { print name }' $files | paste -sd'|')
  RAPID_CHECKS=${RAPID_CHECKS:-1000} go test -tags services -timeout 60m -run "^($names)\$" $(dirname $files | sort -u | sed 's|^|./|')
}
race() { go test -race -tags services -timeout 30m ./plugins/... ./cmd/twg/... ./host/contract/...; }
world() { GOGC=400 go test ./host/pipeline -run 'World$' -steps 1000000 -seed "${SEED:-0}" -timeout 60m; }
mutants() { test/mutants.sh all; }

test/setup.sh chromium
step kills_lanes
step race
step slow_tests
step properties
step kills_zerobus
step kills_named
step kills_postgres
step mutants
step world
step kills_two_hosts
step kills_typed_secondaries
step kills_raw_first
step kills_upsert
step kills_append
step kills
step kills_racing
finish
printf '\nAll of it passed, in %s s.\n' "$SECONDS"
