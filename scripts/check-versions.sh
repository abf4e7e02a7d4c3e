#!/usr/bin/env bash
# Tests the versions of install.sh, without a build: how it counts, and that Maven and Gradle sort them by age.
set -euo pipefail
# Sort order and messages of other programs must not depend on the machine.
export LC_ALL=C.UTF-8 LANGUAGE=

root=$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/.." && pwd)
. "$root/scripts/toolchain.sh"
. "$root/scripts/versioned-build.sh"

need_java && need_maven || exit 1
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

# A history of its own, which begins with eight releases.
mkdir -p "$work/clone"/{scripts,modules/bom,tests/compat}
cd "$work/clone"
cp "$root"/scripts/{install,toolchain,versioned-build}.sh scripts
cp "$root/modules/bom/pom.xml" modules/bom
git init -q

# commit [COUNT]
commit() {
  git add -A
  for _ in $(seq "${1:-1}"); do
    git -c user.name=test -c user.email=test@starling.example -c commit.gpgSign=false commit -q --allow-empty -m change
  done
}
release() { git rev-parse HEAD >>tests/compat/releases.txt; }
hash() { git rev-parse HEAD | cut -c 1-8; }

# The oldest version has the highest hash.
versions=(0.1.0-gffffffff)
# expect NUMBERS: checks the version of the present commit, and adds it to the versions.
expect() {
  versions+=("$(scripts/install.sh --print)")
  [ "${versions[-1]}" = "$1-g$(hash)" ] || fail "expected $1-g$(hash), got '${versions[-1]}'"
}

# cannot_count TEXT: --print fails with this text. An installation warns with it, and builds the version without a count.
cannot_count() {
  local printed
  if printed=$(scripts/install.sh --print 2>"$work/error") || [ -n "$printed" ]; then fail "--print has not failed"; fi
  grep -q "$1" "$work/error" || fail "--print does not say '$1'"
  printed=$(PATH=$work/bin:$PATH scripts/install.sh 2>"$work/error") || fail "no installation: $(<"$work/error")"
  grep -q "$1" "$work/error" || fail "the installation does not say '$1'"
  [[ $printed = *"<version>0.1.0-g$(hash)</version>"* ]] || fail "the installation has printed $printed"
}
mkdir "$work/bin"
printf '#!/bin/sh\n' >"$work/bin/mvn"
chmod +x "$work/bin/mvn"
touch pom.xml

commit
cannot_count 'lists no release'
for _ in $(seq 8); do release && commit; done
expect 0.9.1
commit 8 && expect 0.9.9
commit && expect 0.9.10
release
# Only the commit counts, and not what has changed since.
[ "$(scripts/install.sh --print)" = "${versions[-1]}" ] || fail "a change that is not committed has changed the version"
commit && expect 0.10.1
commit && expect 0.10.2
versions+=(1.0.0)

git clone -q --depth 1 "file://$PWD" "$work/shallow"
(
  cd "$work/shallow"
  state() { find .git -type f -exec cksum {} + | sort; }
  before=$(state)
  expect 0.10.2
  [ "$(state)" = "$before" ] || fail "the shallow clone has changed"

  # Only a setting of the clone leads to the remote. That has another name, has moved on, and gives out only its branches.
  git remote rename origin upstream
  git remote set-url upstream hidden:clone
  cannot_count 'git fetch --unshallow'
  git config --file "$work/login" "url.file://$work/.insteadOf" hidden:
  git config "includeIf.gitdir:$work/shallow/.git.path" "$work/login"
  git config protocol.version 0
  git -C ../clone config uploadpack.allowFilter true
  (cd ../clone && commit)
  expect 0.10.2

  # A remote that hangs gets 60 s, and no process stays behind.
  git remote set-url upstream starling.invalid:clone
  git config ssh.variant simple
  git config core.sshCommand "echo \$\$ >'$work/pid'; exec sleep 300 #"
  SECONDS=0
  ! scripts/install.sh --print 2>/dev/null || fail "--print has counted without a history"
  ((SECONDS >= 59 && SECONDS < 90)) || fail "--print has waited $SECONDS s"
  [[ $(ps -o stat= -p "$(<"$work/pid")") != [RS]* ]] || fail "the fetch goes on"

  git fetch -q --unshallow "file://$work/clone"
  expect 0.10.2
)
printf '%040d\n' 1 >>tests/compat/releases.txt
commit
cannot_count 'does not descend'

# Each artifact "pairN" exists in two versions that follow each other, and both tools must choose the later.
ranges='' conflicts='' expected=''
for ((i = 1; i < ${#versions[@]}; i++)); do
  folder=$work/repository/example/pair$i
  for version in "${versions[i - 1]}" "${versions[i]}"; do
    mkdir -p "$folder/$version"
    echo "<project><modelVersion>4.0.0</modelVersion><groupId>example</groupId><artifactId>pair$i</artifactId>
      <version>$version</version><packaging>pom</packaging></project>" >"$folder/$version/pair$i-$version.pom"
    conflicts+="pairs(\"example:pair$i:$version\"); "
  done
  echo "<metadata><versioning><versions><version>${versions[i]}</version><version>${versions[i - 1]}</version>
    </versions></versioning></metadata>" >"$folder/maven-metadata.xml"
  ranges+="<dependency><groupId>example</groupId><artifactId>pair$i</artifactId><version>[0,)</version><type>pom</type></dependency>"
  expected+="pair$i:${versions[i]} "
done

mkdir "$work/project"
cd "$work/project"
cat >pom.xml <<POM
<project>
  <modelVersion>4.0.0</modelVersion>
  <groupId>example</groupId><artifactId>order</artifactId><version>1</version>
  <repositories><repository><id>central</id><url>file://$work/repository</url></repository></repositories>
  <dependencies>$ranges</dependencies>
</project>
POM
mvn -B -q "-Dmaven.repo.local=$work/m2" org.apache.maven.plugins:maven-dependency-plugin:3.11.0:list -DoutputFile=chosen.txt >&2
chosen=$(sed -n 's/.*example:\(pair[0-9]*\):pom:\([^:]*\):.*/\1:\2/p' chosen.txt | sort | tr '\n' ' ')
[ "$chosen" = "$expected" ] || fail "Maven chooses $chosen instead of $expected"

cat >build.gradle.kts <<GRADLE
val pairs = configurations.create("pairs")
repositories { maven("file://$work/repository") }
dependencies { $conflicts}
pairs.incoming.resolutionResult.allComponents.forEach { println(it.id) }
GRADLE
chosen=$("$root/scripts/gradle.sh" | sed -n 's/^example://p' | sort | tr '\n' ' ')
[ "$chosen" = "$expected" ] || fail "Gradle chooses $chosen instead of $expected"
say "Maven and Gradle sort by age: ${versions[*]}"
