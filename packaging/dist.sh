#!/usr/bin/env bash
# Builds the release into a directory: an archive for each target, a Debian package
# for each Linux target, and SHA256SUMS.
#
#   packaging/dist.sh DIR [OS/ARCH...]
#
# QUICK=1 is for tests. It leaves out the compiler flags that make programs static and
# reproducible, so that the ordinary build cache is used, and it hardly compresses.
set -euo pipefail
umask 022
export LC_ALL=C
mkdir -p "${1:?name the directory to build into}"
out=$(cd "$1" && pwd)
shift
[ $# -gt 0 ] || set -- linux/amd64 linux/arm64 darwin/arm64
cd "$(dirname "$0")/.."

go=${GO:-go}
version=$(packaging/version.sh)
ldflags="-s -w $(packaging/version.sh ldflags)"
export SOURCE_DATE_EPOCH=${SOURCE_DATE_EPOCH:-$(git log -1 --no-show-signature --format=%ct 2>/dev/null || date +%s)}
flags=(-buildvcs=false) level=1
if [ -z "${QUICK:-}" ]; then
  export CGO_ENABLED=0
  flags+=(-trimpath) level=6
fi
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
built=()

# The licenses of all code that is linked in, and where its source is.
licenses() {
  local module dir
  {
    echo "std $("$go" env GOROOT)"
    "$go" list -deps -f '{{with .Module}}{{if not .Main}}{{.Path}}@{{.Version}} {{.Dir}}{{end}}{{end}}' ./cmd/... | sort -u
  } | while read -r module dir; do
    printf '\n==== https://pkg.go.dev/%s\n\n' "$module"
    find "$dir/" -maxdepth 1 -type f \( -iname 'licen[sc]e*' -o -iname 'copying*' -o -iname 'notice*' \) -print0 | sort -z | xargs -0r cat
  done
}

fill() {
  mkdir -p "$tree"/{bin,examples}
  "$go" build "${flags[@]}" -ldflags "$ldflags" -o "$tree/bin/" ./cmd/...
  cp README.md LICENSE "$tree"
  find docs -name '*.md' -exec cp --parents -t "$tree" {} +
  cp -r examples/{hcl,data,monitoring} "$tree/examples"
  licenses >"$tree/THIRD-PARTY-LICENSES"
  if [ "$GOOS" = linux ]; then
    cp packaging/{twg.service,Containerfile,kubernetes.yaml} "$tree"
  else
    echo "These programs compile for $GOOS, but no test has run there. Do not trust them with data that matters." >"$tree/UNTESTED"
  fi
  chmod -R u=rwX,go=rX "$tree"
}

archive() {
  tar -C "$work" --sort=name --owner=0 --group=0 --numeric-owner --mtime="@$SOURCE_DATE_EPOCH" -cf - "$name" |
    gzip -n "-$level" >"$out/$name.tar.gz"
  built+=("$name.tar.gz")
}

# The programs get a directory of their own, since twg looks for plugins, and keeps
# their lock file, beside itself.
debian_files() {
  mkdir -p "$root"/{DEBIAN,etc/twg,usr/bin,usr/lib/systemd/system,usr/share/doc/twg}
  cp -rl "$tree/bin" "$root/usr/lib/twg"
  ln -s ../lib/twg/twg "$root/usr/bin/twg"
  cp "$tree/twg.service" "$root/usr/lib/systemd/system"
  cp -r "$tree"/{README.md,docs,examples} "$root/usr/share/doc/twg"
  cat "$tree"/{LICENSE,THIRD-PARTY-LICENSES} >"$root/usr/share/doc/twg/copyright"
  install -m 755 packaging/debian/{postinst,prerm,postrm} "$root/DEBIAN"
}

debian_package() {
  local root=$work/deb-$GOARCH file=twg_${version}_$GOARCH.deb size
  debian_files
  size=$(find "$root" -type f -printf '%s\n' | awk '{ n += $1 } END { print int(n / 1024) }')
  # To dpkg, 1.0~rc1 comes before 1.0, and 1.0-rc1 after it.
  sed "s/@VERSION@/${version//-/\~}/; s/@ARCH@/$GOARCH/; s/@SIZE@/$size/" packaging/debian/control >"$root/DEBIAN/control"
  dpkg-deb --root-owner-group -Zgzip "-z$level" --build "$root" "$out/$file" >/dev/null
  built+=("$file")
}

command -v dpkg-deb >/dev/null || { echo "Building the release needs dpkg-deb; install the package dpkg." >&2; exit 1; }
for target; do
  export GOOS=${target%/*} GOARCH=${target#*/}
  name=twg_${version}_${GOOS}_$GOARCH
  [ "$GOOS" = linux ] || name+=_untested
  tree=$work/$name
  echo "building $name"
  fill
  archive
  [ "$GOOS" != linux ] || debian_package
done
cd "$out"
sha256sum "${built[@]}" | tee SHA256SUMS
