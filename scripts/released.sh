#!/usr/bin/env bash
# Builds a release from the history of this clone, and prints the path of its jar, for the tests of upgrades.
# Later calls reuse the build. Any other commit works, too, if all its 40 digits are given.
set -euo pipefail

root=$(CDPATH='' cd -P "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
# shellcheck source=scripts/toolchain.sh
. "$root/scripts/toolchain.sh"
# shellcheck source=scripts/release-list.sh
. "$root/scripts/release-list.sh"

if [[ $* =~ ^[0-9a-f]{40}$ ]]; then
  commit=$1
elif [ $# -ne 1 ] || ! commit=$(release_commit "$1"); then
  say "usage: scripts/released.sh RELEASE, such as last"
  exit 2
fi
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
  say "building the commit $commit"
  git -C "$root" archive "$commit" | tar -x -C "$work"
  (cd "$work" && mvn -B -q -pl app -am package -P-errorprone -DskipTests >&2) ||
    { say "the commit $commit does not build; see above"; exit 1; }
  # Renamed last, so that the folder is complete if it exists.
  [ -d "$dir" ] || mv "$work/app/target" "$dir"
fi
printf '%s\n' "$dir/starling-app.jar"
