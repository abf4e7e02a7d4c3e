#!/usr/bin/env bash
# Runs Gradle, for the tests of install.sh. Installs it from conda-forge; later calls reuse the installation.
# It uses the JDK of the other scripts, leaves no daemon behind, and reads none of the user's settings for Gradle.
set -euo pipefail

version=9.3.1
dir=${XDG_CACHE_HOME:-$HOME/.cache}/starling/gradle-$version

mkdir -p "$dir"
{
  # Only one process installs; others wait for it.
  flock 9
  if [ ! -e "$dir/complete" ]; then
    if ! command -v micromamba >/dev/null; then
      echo "micromamba is missing, which installs Gradle from conda-forge" >&2
      exit 1
    fi
    rm -rf "$dir/env"
    micromamba create --yes --quiet --prefix "$dir/env" --override-channels --channel conda-forge --no-deps "gradle=$version" >&2
    touch "$dir/complete"
  fi
} 9>"$dir/lock"
exec "$dir/env/bin/gradle" --no-daemon --quiet --gradle-user-home "$dir/home" "$@"
