#!/usr/bin/env bash
# Prints the version of this checkout, or with "ldflags" the linker flags that put
# version, commit and date into twg. VERSION= overrides what the tags say.
set -euo pipefail
cd "$(dirname "$0")/.."

in_git() { [ -e .git ] && git rev-parse HEAD >/dev/null 2>&1; }

# 1.2.0 at the tag v1.2.0, and 1.2.0+3.gabcdef0 three commits later.
from_tags() {
  local tag ahead name
  in_git || { echo 0.1.0-dev; return; }
  tag=$(git describe --tags --abbrev=0 --match 'v[0-9]*' 2>/dev/null || true)
  ahead=$(git rev-list --count "${tag:+$tag..}HEAD")
  name=${tag:-0.1.0-dev}
  [ "$ahead" = 0 ] || name+="+$ahead.g$(git rev-parse --short=7 HEAD)"
  echo "${name#v}"
}

ldflags() {
  printf -- '-X main.version=%s' "$version"
  in_git || return 0
  TZ=UTC git log -1 --no-show-signature --date=format-local:%Y-%m-%dT%H:%M:%SZ --format='format: -X main.commit=%H -X main.date=%cd'
  [ -z "$(git status --porcelain)" ] || printf ' -X main.modified=true'
}

version=${VERSION:-$(from_tags)}
version=${version#v}
[[ $version =~ ^[0-9][0-9A-Za-z.+-]*$ ]] || { echo "\"$version\" is not a version; write one like VERSION=1.2.0" >&2; exit 2; }
if [ "${1:-}" = ldflags ]; then ldflags; else echo "$version"; fi
