# Runs the steps of a script side by side. To be sourced; a step is a function of the
# script, and what it says is shown once it has ended. The first that fails ends all
# others, and the last lines say why.
#
#   step NAME       starts it as soon as fewer than $BESIDE others run
#   finish          waits for all
#   only NAME...    names the steps to run, if not all

BESIDE=${BESIDE:-3}
export TWG_TEST_CACHE=${TWG_TEST_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/twg-test}
# Clones share what was compiled, but no test results. Nobody debugs these programs, and
# the linter runs vet.
GOFLAGS="$(go env GOFLAGS) -trimpath -count=1 -gcflags=all=-dwarf=false -vet=off '-toolexec=env GOGC=400'"
export GOFLAGS
logs=$PWD/test/.cache/log
declare -A running=() began=() wanted=()
failure=()
mkdir -p "$logs" "$TWG_TEST_CACHE"
# All clones share the cache, and those that are gone leave their programs behind.
find "$TWG_TEST_CACHE" -maxdepth 1 -name 'programs-*' -mtime +7 -exec rm -rf {} +

only() {
  local name
  for name; do
    grep -qx "step $name" "$0" || { echo "there is no step $name, only: $(sed -n 's/^step //p' "$0" | xargs)" >&2; exit 2; }
    wanted[$name]=1
  done
}

step() {
  [ ${#wanted[@]} = 0 ] || [ -n "${wanted[$1]:-}" ] || return 0
  while [ ${#running[@]} -ge "$BESIDE" ]; do next; done
  set -m # a process group of its own
  (set -e; TIMEFORMAT='CPU: %0U s user, %0S s system'; time "$1") >"$logs/$1" 2>&1 </dev/null &
  set +m
  running[$!]=$1 began[$!]=$SECONDS
}

finish() {
  while [ ${#running[@]} -gt 0 ]; do next; done
  verdict
}

verdict() { [ ${#failure[@]} = 0 ] || failed "${failure[@]}"; }

# next waits until one step has ended.
next() {
  local pid= each code=0
  # "wait -n" does not know a step that a signal ended while nobody waited.
  until [ -n "$pid" ]; do
    for each in "${!running[@]}"; do kill -0 "$each" 2>/dev/null || pid=$each; done
    [ -n "$pid" ] || sleep 0.2
  done
  wait "$pid" || code=$?
  local name=${running[$pid]}
  unset "running[$pid]"
  printf '\n== %s: %s s (%s s so far)\n' "$name" "$((SECONDS - ${began[$pid]}))" "$SECONDS"
  grep -v '\[no test files\]' "$logs/$name" || true
  [ "$code" = 0 ] || failure=("$name" "$code")
  [ -n "${KEEP_GOING:-}" ] || verdict
}

failed() {
  end_all
  printf '\nFAILED: %s (exit code %s). All that it said: %s. Again: %s %s\n' "$1" "$2" "$logs/$1" "$0" "$1"
  cause "$logs/$1" | cut -c1-400
  exit 1
}

# cause is the lines of Go's tests that say what went wrong, or the last ones.
cause() {
  grep -m 12 -E -- '--- FAIL|^panic:|DATA RACE|^FAIL.*\[|_test\.go:[0-9]+:|^[^ ]+\.go:[0-9]+:[0-9]+:' "$1" || tail -n 12 "$1"
}

end_all() {
  local pid
  for pid in "${!running[@]}"; do kill -TERM -- "-$pid" 2>/dev/null || true; done
  running=()
}

trap end_all EXIT
trap 'exit 130' INT TERM
