#!/usr/bin/env bash
# Builds a release from the history of this clone, and prints the path of its jar, for the tests of upgrades.
# tests/compat/releases.txt lists the commits, oldest first. Later calls reuse the build.
set -euo pipefail

root=$(CDPATH='' cd -P "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
# shellcheck source=scripts/toolchain.sh
. "$root/scripts/toolchain.sh"

case "$#:${1:-}" in
  1:first) commit=$(head -n 1 "$root/tests/compat/releases.txt") ;;
  1:second) commit=$(sed -n 2p "$root/tests/compat/releases.txt") ;;
  1:third) commit=$(sed -n 3p "$root/tests/compat/releases.txt") ;;
  1:last) commit=$(tail -n 1 "$root/tests/compat/releases.txt") ;;
  *) say "usage: scripts/released.sh first|second|third|last"; exit 2 ;;
esac
dir=${XDG_CACHE_HOME:-$HOME/.cache}/starling/releases/$commit

if [ ! -d "$dir" ]; then
  command -v git >/dev/null || install_packages git
  if ! git -C "$root" cat-file -e "$commit^{commit}"; then
    say "this copy lacks the commit $commit; use a clone with the whole history (git fetch --unshallow)"
    exit 1
  fi
  need_java && need_maven || exit 1
  mkdir -p "${dir%/*}"
  work=$(mktemp -d "$dir.XXXXXX")
  trap 'rm -rf "$work"' EXIT
  say "building the release $commit"
  git -C "$root" archive "$commit" | tar -x -C "$work"
  (cd "$work" && mvn -B -q -pl app -am package -P-errorprone -DskipTests >&2) ||
    { say "the release $commit does not build; see above"; exit 1; }
  # Renamed last, so that the folder is complete if it exists.
  [ -d "$dir" ] || mv "$work/app/target" "$dir"
fi
printf '%s\n' "$dir/starling-app.jar"
