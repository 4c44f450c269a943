#!/usr/bin/env bash
# Builds of twg with a known flaw, which the tests must notice: a test that cannot
# fail shows nothing.
#
#   test/mutants.sh          two of them, chosen by the commit
#   test/mutants.sh all      each one
#   test/mutants.sh list     their names
#   test/mutants.sh NAME...  these
set -euo pipefail
shopt -s inherit_errexit # a list that cannot be made must not pass for a short one
cd "$(dirname "$0")/.."

# harness lists the mutants that the fault harness finds, with its options.
harness() {
  local name names
  names=$(go run ./test/faults -mutant list "${@:2}")
  for name in $names; do echo "$1/$name"; done
}

list() {
  harness parquet
  harness postgres -sink postgres
  harness raw-first -topology raw-first
  printf 'world/%s\n' commit-on-send cover-before-receipt no-live-floor complete-unread
  echo windows/no-fence
}

chosen() {
  local names all commit n
  names=$(list)
  mapfile -t all <<<"$names"
  commit=$(git rev-parse --short=7 HEAD 2>/dev/null || echo 0)
  n=$((16#$commit % ${#all[@]}))
  echo "${all[$n]}"
  echo "${all[$(((n + ${#all[@]} / 2) % ${#all[@]}))]}"
}

# noticed runs tests of a build, which must fail and say so.
noticed() { # flaw, what the tests then say, which tests
  local tag=mutant_${1//-/_} word=$2 said
  shift 2
  said=$(GOGC=400 go test -vet=off -tags "services,$tag" "$@" 2>&1 || true)
  grep -qE "$word" <<<"$said" || { head -n 12 <<<"$said"; echo "$tag was not noticed"; exit 1; }
  echo "$tag noticed: $word"
}

world() { # flaw, what the world then says
  noticed "$1" "$2" ./host/pipeline -run 'World$' -profile raw-first -steps 300000 -seed 1 -timeout 30m
}

run() {
  case $1 in
  parquet/*) go run ./test/faults -dir "out/mutants/$1" -mutant "${1#*/}" -seed "${SEED:-7}" ;;
  postgres/*) go run ./test/faults -dir "out/mutants/$1" -mutant "${1#*/}" -seed "${SEED:-7}" -sink postgres ;;
  raw-first/*) go run ./test/faults -dir "out/mutants/$1" -mutant "${1#*/}" -seed "${SEED:-7}" -topology raw-first ;;
  world/commit-on-send) world commit-on-send 'INV1: h[0-9]* committed' ;;
  world/cover-before-receipt) world cover-before-receipt 'INV8: lane|taken back from lane' ;;
  world/no-live-floor) world no-live-floor 'above the live floor' ;;
  world/complete-unread) world complete-unread 'a window is complete at' ;;
  windows/no-fence)
    noticed no-fence 'ledger window [0-9]+ is claimed with fence' ./plugins/postgres/sink -run InLockstep -rapid.shrinktime=1s -rapid.nofailfile ;;
  *) echo "there is no mutant $1; test/mutants.sh list names them" >&2; exit 2 ;;
  esac
}

case ${1:-} in
list) list; exit ;;
all) names=$(list) ;;
'') names=$(chosen) ;;
*) names=$* ;;
esac
for name in $names; do
  echo "mutant $name"
  run "$name"
done
