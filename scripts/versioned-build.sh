# shellcheck shell=bash
# Sourced after toolchain.sh: builds a commit under another version than its snapshot, and tries the result.

# The modules that users do not get.
# shellcheck disable=SC2034 # The scripts use it.
unpublished='!tests/beam,!tests/compat,!tests/deployment,!tests/fuzz,!tests/simulator,!lint'

fail() { say "$*"; exit 1; }

# snapshot_version COMMIT: prints the version in the sources of that commit.
snapshot_version() { git show "$1:modules/bom/pom.xml" | sed -n 's/^  <version>\(.*\)<.*/\1/p'; }

# set_version VERSION: changes the checkout in the current folder. The time of its commit becomes the time of all files in the
# archives.
set_version() {
  local snapshot time
  snapshot=$(snapshot_version HEAD)
  time=$(TZ=UTC git log -1 --no-show-signature --date=format-local:%Y-%m-%dT%H:%M:%SZ --format=%cd)
  # Only with a suffix does -i work in the sed of both Linux and macOS.
  git grep -lF "$snapshot" -- '*.xml' '*.md' | xargs sed -i.before "s/${snapshot//./\\.}/$1/g"
  sed -i.before "s/\(<project.build.outputTimestamp>\)[^<]*/\1$time/" pom.xml
  find . -name '*.before' -delete
}

# Prints the first block of the tutorial in a language.
tutorial_block() {
  awk -v fence="\`\`\`$1" 'inside && $0 == "```" { exit } inside { print } $0 == fence { inside = 1 }' docs/guides/tutorial.md
}

# try_first_program REPOSITORY WORK: builds and runs the first program of the tutorial as a user does: outside the clone,
# without the artifacts of other builds, and both on the class path and on the module path. Both arguments are folders.
try_first_program() {
  local staged=$1 work=$2 project=$2/project maven
  say "running the first program of the tutorial with the staged artifacts"
  mkdir -p "$project/src/main/java" "$project/modules/hello"
  tutorial_block xml >"$project/pom.xml"
  tutorial_block java >"$project/src/main/java/Hello.java"
  { echo 'package hello;'; tutorial_block java; } >"$project/modules/hello/Hello.java"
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
  cd "$project" || exit
  "${maven[@]}" compile exec:java -Dexec.mainClass=Hello -Dexec.args=release@127.0.0.1 <<<'' >&2 ||
    fail "the program fails on the class path"
  "${maven[@]}" dependency:copy-dependencies -DoutputDirectory=lib >&2
  "${JAVA_HOME:+$JAVA_HOME/bin/}javac" -p lib -d classes modules/module-info.java modules/hello/Hello.java ||
    fail "the program does not compile on the module path"
  "${JAVA_HOME:+$JAVA_HOME/bin/}java" -p classes:lib -m hello/hello.Hello release@127.0.0.1 <<<'' >&2 ||
    fail "the program fails on the module path"
}
