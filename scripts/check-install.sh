#!/usr/bin/env bash
# Tests install.sh: deploys the last commit to a folder, and runs the first program of the tutorial against the version that it prints,
# with Maven and with Gradle.
set -euo pipefail
# Sort order and messages of other programs must not depend on the machine.
export LC_ALL=C.UTF-8 LANGUAGE=

root=$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/.." && pwd)
. "$root/scripts/toolchain.sh"
. "$root/scripts/versioned-build.sh"

need_java && need_maven || exit 1
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

# A clone of its own, since the tree of a developer may have changes.
git clone -q --shared "$root" "$work/clone"
cd "$work/clone"

# refuses TEXT URL
refuses() { ! scripts/install.sh --deploy "$2" 2>"$work/error" && grep -q "$1" "$work/error"; }

refuses '^usage' relative/folder || fail "a bad URL is not refused"
echo >>README.md
refuses 'not committed' "file://$work/repository" || fail "changes that are not committed are not refused"
git checkout -q README.md

version=$(scripts/install.sh --deploy "file://$work/repository" | sed -n 's/.*<version>\(.*\)<.*/\1/p')
[[ $version = *-g$(git rev-parse HEAD | cut -c 1-8) ]] || fail "the version '$version' does not name the commit"
[ "$version" = "$(scripts/install.sh --print)" ] || fail "--print does not give the installed version $version"
[ -z "$(git status --porcelain --ignored)" ] || fail "install.sh has changed the clone"
! grep -rl --include='*.pom' SNAPSHOT "$work/repository" >&2 || fail "these files refer to a snapshot"
while read -r artifact; do
  base=$work/repository/dev/starling/$artifact/$version/$artifact-$version
  [ -s "$base.pom" ] || fail "missing: $artifact"
  [ ! -e "$base.jar" ] || [ -s "$base-sources.jar" ] || fail "missing: the sources of $artifact"
done < <(sed -n 's/.*<artifactId>\(starling.*\)<.*/\1/p' modules/bom/pom.xml)

set_version "$version"
mkdir -p "$work/gradle/src/main/java"
tutorial_block kotlin >"$work/gradle/build.gradle.kts"
tutorial_block java >"$work/gradle/src/main/java/Hello.java"
try_first_program "$work/repository" "$work"

say "running it with Gradle"
"$root/scripts/gradle.sh" --project-dir "$work/gradle" "-Dmaven.repo.local=$work/repository" run --args=gradle@127.0.0.1 <<<'' |
  tee "$work/output" >&2 || fail "the program fails with Gradle"
grep -q 'Type a text' "$work/output" || fail "Gradle has not run the program"
say "$version works"
