#!/usr/bin/env bash
# Compiles the programs of the last release's manual and its examples against the code of this clone, and runs them with
# the tests of that release. tests/compat/upgrade-steps.sed first applies the steps that the changelog asks of users.
# shellcheck disable=SC2317,SC2329 # The parts are called by their names.
set -euo pipefail

root=$(CDPATH='' cd -P "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
# shellcheck source=scripts/toolchain.sh
. "$root/scripts/toolchain.sh"
# shellcheck source=scripts/release-list.sh
. "$root/scripts/release-list.sh"
export LC_ALL=C.UTF-8

parts="guides examples"
refuse() { say "usage: scripts/released-programs.sh [PART...]; the parts are: $parts"; exit 2; }
for part in "$@"; do [[ $part =~ ^(${parts// /|})$ ]] || refuse; done
[ $# -eq 0 ] || parts=$*
need_java && need_maven || exit 1

commit=$(release_commit last)
out=$root/target/released-programs
tree=$out/tree

maven() { mvn -B -q -Dspotless.check.skip=true "$@"; }

# The profile "classpaths" writes the class paths.
build_clone() {
  say "building this clone"
  maven -f "$root/pom.xml" -pl tests/deployment,modules/bucket4j,modules/spring-boot-starter -am package -DskipTests -Pclasspaths
}

# The tests find pages, examples, the Mix package and the launcher by relative paths.
make_tree() {
  rm -rf "$tree"
  mkdir -p "$tree"
  git -C "$root" archive "$commit" | tar -x -C "$tree"
  rm -rf "$tree/starling" "$tree"/{app,modules/*}/src/main/java "$tree"/modules/elixir/{lib,mix.exs}
  find "$tree" \( -name '*.java' -o -name '*.md' \) -exec sed -i.orig -f "$root/tests/compat/upgrade-steps.sed" {} +
  find "$tree" -name '*.orig' -delete
  cp -R "$root"/modules/elixir/{lib,mix.exs} "$tree/modules/elixir"
  ln -s "$root/starling" "$tree/starling"
  ln -s "$root/app/target" "$tree/app/target"
}

# isolated PROGRAM ARGUMENT...: runs it in a network of its own, if this user may create one.
isolated() { TEST_JAVA=$1 timeout 3600 "$root/scripts/isolated/bin/java" "${@:2}"; }

# results NAME REPORT...: prints "passed TEST", "failed TEST" or "skipped TEST" for each test in JUnit's reports.
results() {
  { cat "${@:2}" || true; } | awk -v run="$1" '
    function attribute(key, text) { text = $0; sub(".* " key "=\"", "", text); sub(/".*/, "", text); sub(/\(.*\)/, "", text); return text }
    /^ *<testcase / { class = attribute("classname"); sub(/.*\./, "", class); name[++n] = class "#" attribute("name"); result[n] = "passed" }
    /^ *<(failure|error)[ >\/]/ { result[n] = "failed" }
    /^ *<skipped[ >\/]/ { result[n] = "skipped" }
    END { for (i = 1; i <= n; i++) print result[i], name[i]; if (n == 0) print "failed", run ", where no test has run" }'
}

# run_classes MODULE CLASSES OPTION...: compiles and runs the tests of the release whose simple names match a pattern.
run_classes() {
  local tests=$logs/${1##*/}-classes reports=$logs/${1##*/} libraries class_path helpers file files=()
  # The starter would refuse this property as unknown.
  [[ $1 == *spring* ]] || local long=-Dstarling.long=true
  libraries=$(tr : '\n' <"$root/$1/target/test.classpath" |
    sed "\|^$root/.*-tests\.jar$|d" | paste -sd : -)
  class_path=$tests:$tree/$1/src/test/resources:$root/$1/target/classes:$libraries
  helpers=$(printf '%s:' "$tree"/{app,modules/*,tests/*}/src/test/java)
  # Only resources name the providers of services.
  while read -r file; do files+=("$file"); done < <(find "$tree/$1/src/test/java" -name '*.java' | grep -E "/($2|[A-Za-z]*Provider)\.java$")
  {
    "${JAVA_HOME:+$JAVA_HOME/bin/}javac" -nowarn -proc:none -parameters -cp "$class_path" -sourcepath "${helpers%:}" \
      -d "$tests" "${files[@]}" &&
      (cd "$tree/$1" && isolated "${JAVA_HOME:+$JAVA_HOME/bin/}java" -ea -XX:+UseSerialGC -XX:TieredStopAtLevel=1 \
        --enable-native-access=ALL-UNNAMED ${long:+"$long"} -Dio.netty.machineId=02:00:00:00:00:01 -cp "$class_path" \
        org.junit.platform.console.ConsoleLauncher execute --disable-ansi-colors --scan-classpath "$tests" \
        --include-classname ".*\.($2)" --exclude-tag upgrade --reports-dir "$reports" \
        --config junit.jupiter.execution.timeout.default=10m \
        --config junit.jupiter.execution.timeout.thread.mode.default=SEPARATE_THREAD "${@:3}")
  } >"$reports.log" 2>&1 || true
  results "$1" "$reports/TEST-junit-jupiter.xml"
}

# One build with the modules of this clone, so that nothing is installed. The example keeps its Spring Boot.
run_maven_example() {
  local name=${1##*/}
  mkdir "$logs/$name"
  cp -R "$1/src" "$logs/$name"
  sed "s:>$(version "$tree")<:>$(version "$root")<:" "$1/pom.xml" >"$logs/$name/pom.xml"
  cat >"$logs/pom.xml" <<POM
<project>
  <modelVersion>4.0.0</modelVersion>
  <groupId>dev.starling</groupId><artifactId>released-example</artifactId><version>0</version><packaging>pom</packaging>
  <modules><module>../../..</module><module>$name</module></modules>
</project>
POM
  maven -f "$logs/pom.xml" -pl "$name" -am package '-Dtest=com/example/**/*Test' -Dsurefire.failIfNoSpecifiedTests=false \
    >"$logs/$name.log" 2>&1 || true
  results "examples/$name" "$logs/$name"/target/surefire-reports/TEST-*.xml
}

version() { sed -n '/<version>/{s:.*<version>\(.*\)</version>.*:\1:p;q;}' "$1/pom.xml"; }

part_guides() {
  run_classes app DiscoveryPageTest
  run_classes modules/swarm '[A-Za-z]*PageTest'
  run_classes modules/bucket4j RecipesPageTest
  run_classes modules/spring-boot-starter '(Adapters|SpringBoot)PageTest'
  run_classes modules/testkit '[A-Za-z]*(Page|Example)Test'
  # The last two assert which values an Elixir program gets.
  run_classes tests/beam '[A-Za-z]*PageTest|ReadmeTest|PubSubBeamTest|ElixirProcessesBeamTest'
}

part_examples() {
  local pom
  "$root/starling" --version >/dev/null
  run_classes tests/beam '[A-Za-z]*ExampleTest'
  run_classes tests/deployment DeploymentTest --include-methodname '.*#oneOwnerOfEachDevice'
  for pom in "$tree"/examples/*/pom.xml; do run_maven_example "${pom%/*}"; done
}

# judge PART: fails unless all its tests have passed or were skipped.
judge() {
  awk -v part="$1" '
    { count[$1]++ }
    $1 != "passed" { print }
    END {
      printf "%s: %d passed, %d failed\n", part, count["passed"], count["failed"]
      exit count["failed"] > 0 || !count["passed"]
    }' "$logs/results.txt"
}

build_clone
make_tree
status=0
for part in $parts; do
  logs=$out/$part
  rm -rf "$logs"
  mkdir -p "$logs"
  "part_$part" >"$logs/results.txt"
  judge "$part" || { say "see $logs"; status=1; }
done
exit $status
