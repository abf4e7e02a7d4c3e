#!/usr/bin/env bash
# Builds a release from the last commit, signs it, and stages it in a local repository and in a bundle for Maven Central.
#   scripts/release.sh 0.1.0           signs with the default key of gpg, and tags the release as v0.1.0
#   scripts/release.sh --trial 0.1.0   signs with a temporary key, and sets no tag
# The result is in target/release/VERSION. docs/reference/releasing.md describes what to do before and afterwards.
set -euo pipefail
# Sort order and messages of other programs must not depend on the machine.
export LC_ALL=C.UTF-8 LANGUAGE=
# Archives contain the permissions of their files.
umask 022

root=$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/.." && pwd)
. "$root/scripts/toolchain.sh"

fail() { say "$*"; exit 1; }

trial=false
if [ "${1:-}" = --trial ]; then trial=true; shift; fi
[[ $# = 1 && $1 =~ ^[0-9]+\.[0-9]+\.[0-9]+(-[A-Za-z0-9.]+)?$ && $1 != *-SNAPSHOT ]] ||
  fail "usage: scripts/release.sh [--trial] VERSION, for example 0.1.0 or 0.1.0-rc1"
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

# Sets the version outside the branch, which keeps its snapshot version. The time of the last commit becomes the time of
# all files in the archives.
prepare_sources() {
  local snapshot time
  git worktree add -q --detach "$work/source"
  cd "$work/source"
  snapshot=$(sed -n 's/^  <version>\(.*\)<.*/\1/p' modules/bom/pom.xml)
  time=$(TZ=UTC git log -1 --date=format-local:%Y-%m-%dT%H:%M:%SZ --format=%cd)
  git grep -lF "$snapshot" -- '*.xml' '*.md' | xargs sed -i "s/${snapshot//./\\.}/$version/g"
  sed -i "s/\(<project.build.outputTimestamp>\)[^<]*/\1$time/" pom.xml
  [ $trial = true ] || git commit -qam "Release $version"
}

build() {
  local options=(-DskipTests -Dspotless.check.skip "-DaltDeploymentRepository=staged::file://$staged")
  [ "$released" != none ] || options+=(-Djapicmp.skip)
  say "building $version; this takes a few minutes"
  rm -rf "$out"
  mvn -B -q -Prelease,-errorprone -pl '!tests/beam,!tests/compat,!tests/deployment,!tests/fuzz,!tests/simulator,!lint' "${options[@]}" \
    verify org.apache.maven.plugins:maven-deploy-plugin:3.1.4:deploy >&2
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

# Prints the last block of the README in a language.
readme_block() {
  awk -v fence="\`\`\`$1" '$0 == "```" { inside = 0 } inside { text = text $0 "\n" } $0 == fence { inside = 1; text = "" }
    END { printf "%s", text }' README.md
}

# Builds and runs the first program of the README as a user does: outside the repository, without the artifacts of other
# builds, and both on the class path and on the module path.
try_first_program() {
  local project=$work/project maven
  say "running the first program of the README with the staged artifacts"
  mkdir -p "$project/src/main/java" "$project/modules/hello"
  readme_block xml >"$project/pom.xml"
  readme_block java >"$project/src/main/java/Hello.java"
  { echo 'package hello;'; readme_block java; } >"$project/modules/hello/Hello.java"
  echo 'module hello { requires dev.starling; }' >"$project/modules/module-info.java"
  cat >"$project/settings.xml" <<EOF
<settings>
  <profiles>
    <profile>
      <id>staged</id>
      <repositories>
        <repository><id>staged</id><url>file://$staged</url></repository>
      </repositories>
    </profile>
  </profiles>
  <activeProfiles><activeProfile>staged</activeProfile></activeProfiles>
</settings>
EOF
  maven=(mvn -B -q -s "$project/settings.xml" "-Dmaven.repo.local=$work/m2")
  cd "$project"
  "${maven[@]}" compile exec:java -Dexec.mainClass=Hello -Dexec.args=release@127.0.0.1 <<<'' >&2 ||
    fail "the program fails on the class path"
  "${maven[@]}" dependency:copy-dependencies -DoutputDirectory=lib >&2
  "${JAVA_HOME:+$JAVA_HOME/bin/}javac" -p lib -d classes modules/module-info.java modules/hello/Hello.java ||
    fail "the program does not compile on the module path"
  "${JAVA_HOME:+$JAVA_HOME/bin/}java" -p classes:lib -m hello/hello.Hello release@127.0.0.1 <<<'' >&2 ||
    fail "the program fails on the module path"
}

release() {
  prepare_sources
  released=$(sed -n 's/.*<starling.released>\(.*\)<.*/\1/p' pom.xml)
  build
  report_api_changes
  check_files
  try_first_program
  (cd "$staged" && zip -q -r -X "$out/starling-$version.zip" dev)
  [ $trial = true ] || git -C "$work/source" tag -m "Release $version" "v$version"
  say "staged: $staged"
  say "bundle: $out/starling-$version.zip"
}

# On one line, because the shell reads each line when it gets there, and the file may change during the build.
release; exit
