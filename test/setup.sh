#!/usr/bin/env bash
# Installs what the tests need besides Go, where it is missing: Python that can make a
# virtual environment, which takes pip; a C compiler, without which there is no
# race detector; for a real Kafka Java 17 and Maven; a real PostgreSQL and PgBouncer.
# Arguments name further programs, each from the package of its name.
set -euo pipefail
more=$*

missing() {
  for program in $more; do command -v "$program" >/dev/null || echo "$program"; done
  python3 -c 'import ensurepip, venv' 2>/dev/null || echo python3 python3-venv
  echo '#include <stdlib.h>' | $(go env CC) -E - >/dev/null 2>&1 || echo gcc libc6-dev
  java_is_new || newest_jre
  command -v systemd-analyze >/dev/null || echo systemd # lints the unit
  command -v wget >/dev/null || echo wget # runs the probes of kubernetes.yaml
  command -v mvn >/dev/null || echo maven
  command -v initdb >/dev/null || compgen -G '/usr/lib/postgresql/*/bin/initdb' >/dev/null || echo postgresql
  command -v pgbouncer >/dev/null || [ -x /usr/sbin/pgbouncer ] || echo pgbouncer
}

java_is_new() {
  local version
  version=$(java -version 2>&1 | sed -n 's/.* version "\([0-9]*\).*/\1/p')
  [ "${version:-0}" -ge 17 ]
}

# The distribution's default may be older than what Kafka needs.
newest_jre() {
  local name
  for name in openjdk-21-jre-headless openjdk-17-jre-headless; do
    if LC_ALL=C apt-cache policy "$name" 2>/dev/null | grep -q 'Candidate: [^(]'; then echo "$name"; return; fi
  done
  echo default-jre-headless
}

root() { if [ "$(id -u)" = 0 ]; then "$@"; else sudo "$@"; fi; }

apt_get() { root env DEBIAN_FRONTEND=noninteractive apt-get "$@"; }

command -v go >/dev/null || { echo "make test needs Go, https://go.dev/dl" >&2; exit 1; }
packages=$(missing | xargs)
[ -n "$packages" ] || exit 0
if ! command -v apt-get >/dev/null || { [ "$(id -u)" != 0 ] && ! command -v sudo >/dev/null; }; then
  echo "make test needs what Debian calls $packages. Install it (here that takes root), and run make test again." >&2
  exit 1
fi
echo "apt-get installs $packages"
apt_get update -qq
packages=$(missing | xargs) # the names of what there is are known only now
apt_get install -y -qq --no-install-recommends $packages
packages=$(missing | xargs)
[ -z "$packages" ] || { echo "apt-get has installed what it has, and still missing is $packages" >&2; exit 1; }
