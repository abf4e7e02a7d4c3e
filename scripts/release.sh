#!/usr/bin/env bash
# Builds a release from the last commit, signs it, and stages it in a local repository and in a bundle for Maven Central.
#   scripts/release.sh 1.0.0           signs with the default key of gpg, and tags the release as v1.0.0
#   scripts/release.sh --trial 1.0.0   signs with a temporary key, and sets no tag
# The result is in target/release/VERSION. docs/internals/releasing.md describes what to do before and afterwards.
set -euo pipefail
# Sort order and messages of other programs must not depend on the machine.
export LC_ALL=C.UTF-8 LANGUAGE=
# Archives contain the permissions of their files.
umask 022

root=$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/.." && pwd)
. "$root/scripts/toolchain.sh"
. "$root/scripts/versioned-build.sh"

trial=false
if [ "${1:-}" = --trial ]; then trial=true; shift; fi
[[ $# = 1 && $1 =~ ^[0-9]+\.[0-9]+\.[0-9]+(-[A-Za-z0-9.]+)?$ && $1 != *-SNAPSHOT ]] ||
  fail "usage: scripts/release.sh [--trial] VERSION, for example 1.0.0 or 1.0.0-rc1"
version=$1
out=$root/target/release/$version
staged=$out/repository
artifacts=$staged/dev/starling

need_java && need_maven || exit 1
for command in git gpg zip; do
  command -v "$command" >/dev/null || install_packages "${command/gpg/gnupg}" || exit 1
done
cd "$root"
[ -z "$(git status --porcelain --untracked-files=no)" ] || fail "there are changes that are not committed"
if [ $trial = false ]; then
  ! git rev-parse -q --verify "refs/tags/v$version" >/dev/null || fail "the tag v$version exists already"
  ! grep -l 'starling\.example' modules/bom/pom.xml scripts/package.sh >&2 ||
    fail "replace the addresses under starling.example in these files"
fi

work=$(mktemp -d)
# shellcheck disable=SC2317 # The trap calls it.
finish() {
  [ "$trial" = false ] || gpgconf --kill gpg-agent
  [ ! -d "$work/source" ] || git -C "$root" worktree remove --force "$work/source"
  rm -rf "$work"
}
trap finish EXIT
if [ $trial = true ]; then
  export GNUPGHOME=$work/gnupg
  mkdir -m 700 "$GNUPGHOME"
  gpg --batch --quiet --passphrase '' --quick-generate-key 'Starling trial release' ed25519 sign 1d
fi

# Sets the version outside the branch, which keeps its snapshot version.
prepare_sources() {
  git worktree add -q --detach "$work/source"
  cd "$work/source"
  set_version "$version"
  [ $trial = true ] || git commit -qam "Release $version"
}

build() {
  local options=(-DskipTests -Dspotless.check.skip "-DaltDeploymentRepository=staged::file://$staged")
  [ "$released" != none ] || options+=(-Djapicmp.skip)
  say "building $version; this takes a few minutes"
  rm -rf "$out"
  mvn -B -q -Prelease -pl "$unpublished" "${options[@]}" \
    verify org.apache.maven.plugins:maven-deploy-plugin:3.2.0:deploy >&2
  # Maven Central writes the metadata itself. Modules share test classes that are not for users.
  find "$staged" \( -name 'maven-metadata.xml*' -o -name '*-tests.jar*' \) -delete
  find "$staged" -type f ! -name '*.md5' ! -name '*.sha1' \
    -exec sh -c 'for file; do gpg --batch --quiet --armor --detach-sign "$file" || exit 1; done' sh {} +
}

report_api_changes() {
  if [ "$released" = none ]; then
    say "the API was not compared, because there is no earlier release (starling.released in pom.xml)"
  elif grep -rhE '^\s*[-+*]{3}!' --include=japicmp.diff . >"$out/incompatible-changes.txt"; then
    say "changes since $released that are incompatible with compiled programs:"
    cat "$out/incompatible-changes.txt" >&2
  else
    say "no incompatible changes since $released"
  fi
}

# Compares the files with the requirements of Maven Central, and the artifacts with those of the BOM.
check_files() {
  local pom base file files suffix
  diff <({ sed -n 's/.*<artifactId>\(starling.*\)<.*/\1/p' modules/bom/pom.xml; echo starling-parent; } | sort -u) <(ls "$artifacts") >&2 ||
    fail "the staged artifacts (>) are not those of modules/bom/pom.xml (<)"
  for pom in "$artifacts"/*/"$version"/*.pom; do
    base=${pom%.pom}
    files=("$pom")
    grep -q '<packaging>pom<' "$pom" || files+=("$base.jar" "$base-sources.jar" "$base-javadoc.jar" "$base-cyclonedx.json")
    for file in "${files[@]}"; do
      for suffix in '' .md5 .sha1 .asc; do
        [ -s "$file$suffix" ] || fail "missing: $file$suffix"
      done
      gpg --batch --quiet --verify "$file.asc" "$file" 2>/dev/null || fail "wrong signature: $file.asc"
    done
  done
}

release() {
  prepare_sources
  released=$(sed -n 's/.*<starling.released>\(.*\)<.*/\1/p' pom.xml)
  build
  report_api_changes
  check_files
  try_first_program "$staged" "$work"
  (cd "$staged" && zip -q -r -X "$out/starling-$version.zip" dev)
  [ $trial = true ] || git -C "$work/source" tag -m "Release $version" "v$version"
  say "staged: $staged"
  say "bundle: $out/starling-$version.zip"
}

# On one line, because the shell reads each line when it gets there, and the file may change during the build.
release; exit
