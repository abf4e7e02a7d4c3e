#!/usr/bin/env bash
# Runs the programs of a release against the code of this clone: its examples, the programs of its guides, and its tests
# of the starter and the Mix package. They are compiled against that release, as the programs of its users are.
# Fails unless the tests that fail are exactly those that tests/compat/differences.txt lists. It also compares what
# stops cost, and the delays of simulated fleets.
# shellcheck disable=SC2317,SC2329 # The parts are called by their names.
set -euo pipefail

root=$(CDPATH='' cd -P "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
# shellcheck source=scripts/toolchain.sh
. "$root/scripts/toolchain.sh"
# shellcheck source=scripts/release-list.sh
. "$root/scripts/release-list.sh"
export LC_ALL=C.UTF-8

parts="starter guides examples package nodes stops fleets"
refuse() { say "usage: scripts/released-programs.sh RELEASE [PART...], from second to last; the parts are: $parts"; exit 2; }
commit=$(release_commit "${1:-}") || refuse
[ "$commit" != "$(release_commit first)" ] || refuse
shift
for part in "$@"; do [[ $part =~ ^(${parts// /|})$ ]] || refuse; done
[ $# -eq 0 ] || parts=$*
need_java && need_maven || exit 1

release=${commit:0:8}
built=${XDG_CACHE_HOME:-$HOME/.cache}/starling/releases/$commit-programs-2
out=$root/target/released-programs
modules=tests/deployment,modules/spring-boot-starter
junit=$(sed -n 's:.*<junit.version>\(.*\)</.*:\1:p' "$root/pom.xml")
mkdir -p "${built%/*}" "$out"
work=$(mktemp -d "$built.XXXXXX")
trap 'rm -rf "$work"' EXIT
tree=$work/tree

maven() { mvn -B -q -Dspotless.check.skip=true "$@"; }

build_release() {
  local classes
  say "compiling the release $release and its tests"
  mkdir "$work/build"
  git -C "$root" archive "$commit" | tar -x -C "$work/build"
  (cd "$work/build" && maven -pl $modules -am test-compile -P-errorprone)
  # Without its own code, no test can use that by mistake. Only the parts "stops" and "fleets" run the copy.
  mkdir "$work/build/own-classes"
  for classes in "$work/build"/modules/*/target/classes; do cp -R "$classes/." "$work/build/own-classes"; done
  rm -rf "$work/build"/{app,modules/*}/target/classes
  [ -d "$built" ] || mv "$work/build" "$built"
}

# The profile "lint" writes the class paths.
build_clone() {
  say "building this clone"
  maven -f "$root/pom.xml" -pl $modules,tests/compat -am package -DskipTests -Plint
  [ -f "$out/junit-platform-console-standalone-$junit.jar" ] ||
    maven -f "$root/pom.xml" -N dependency:copy "-DoutputDirectory=$out" \
      "-Dartifact=org.junit.platform:junit-platform-console-standalone:$junit"
}

# The tests find pages, examples and the launcher by relative paths.
make_tree() {
  cp -R "$built" "$tree"
  rm -rf "$tree/starling" "$tree/app/target"
  ln -s "$root/starling" "$tree/starling"
  ln -s "$root/app/target" "$tree/app/target"
}

# use_package CHECKOUT: takes the Mix package from there, and keeps the tests of the release.
use_package() {
  rm -rf "$tree"/modules/elixir/{lib,mix.exs,_build}
  cp -R "$1"/modules/elixir/{lib,mix.exs} "$tree/modules/elixir"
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

# adapt MODULE CLASS_PATH: compiles again the tests that the release's sed script changes.
adapt() {
  local file files=() script=$root/tests/compat/adapted/$release.sed
  [ -f "$script" ] || return 0
  while read -r file; do
    sed -f "$script" "$built/$file" >"$tree/$file"
    cmp -s "$built/$file" "$tree/$file" || files+=("$tree/$file")
  done < <(cd "$built" && find "$1/src/test" -name '*.java')
  [ ${#files[@]} -eq 0 ] ||
    "${JAVA_HOME:+$JAVA_HOME/bin/}javac" -nowarn -proc:none -parameters -cp "$2" -d "$work/test-classes" "${files[@]}" >&2
}

# run_classes MODULE CLASSES OPTION...: runs the classes of the release whose simple names match a pattern.
run_classes() {
  local tests=$work/test-classes reports=$logs/${1##*/} libraries class_path
  libraries=$(tr : '\n' <"$root/$1/target/test.classpath" |
    sed -e '/\/org\/junit\//d' -e "s|^$root/\(.*\)/target/.*-tests\.jar$|$built/\1/target/test-classes|" | paste -sd : -)
  class_path=$tests:$root/$1/target/classes:$libraries:$out/junit-platform-console-standalone-$junit.jar
  rm -rf "$tests"
  cp -R "$built/$1/target/test-classes" "$tests"
  adapt "$1" "$class_path"
  (cd "$tree/$1" && isolated "${JAVA_HOME:+$JAVA_HOME/bin/}java" -ea -XX:+UseSerialGC -XX:TieredStopAtLevel=1 \
    -Dstarling.long=true -Dio.netty.machineId=02:00:00:00:00:01 -cp "$class_path" \
    org.junit.platform.console.ConsoleLauncher execute --disable-ansi-colors --scan-classpath "$tests" \
    --include-classname ".*\.($2)" --exclude-tag upgrade --reports-dir "$reports" \
    --config junit.jupiter.execution.timeout.default=10m \
    --config junit.jupiter.execution.timeout.thread.mode.default=SEPARATE_THREAD "${@:3}") >"$reports.log" 2>&1 || true
  results "$1" "$reports/TEST-junit-jupiter.xml"
}

# One build with the modules of this clone, so that nothing is installed. The example keeps its Spring Boot.
run_maven_example() {
  local name=${1##*/}
  mkdir "$logs/$name"
  cp -R "$1/src" "$logs/$name"
  sed "s:>$(version "$built")<:>$(version "$root")<:" "$1/pom.xml" >"$logs/$name/pom.xml"
  cat >"$logs/pom.xml" <<POM
<project>
  <modelVersion>4.0.0</modelVersion>
  <groupId>dev.starling</groupId><artifactId>released-example</artifactId><version>0</version><packaging>pom</packaging>
  <modules><module>../../../..</module><module>$name</module></modules>
</project>
POM
  maven -f "$logs/pom.xml" -pl "$name" -am package '-Dtest=com/example/**/*Test' -Dsurefire.failIfNoSpecifiedTests=false \
    >"$logs/$name.log" 2>&1 || true
  results "examples/$name" "$logs/$name"/target/surefire-reports/TEST-*.xml
}

version() { sed -n '/<version>/{s:.*<version>\(.*\)</version>.*:\1:p;q;}' "$1/pom.xml"; }

# Names each test, so that one listed difference does not excuse the others.
run_ex_unit() {
  # shellcheck disable=SC2016 # The inner shell ends the EPMD that it has started.
  (cd "$tree/modules/elixir" && isolated sh -c 'epmd -address 127.0.0.1 & trap "kill $!" EXIT
    elixir --name released@127.0.0.1 --cookie "$0" -S mix test --no-color' "$RANDOM$RANDOM$RANDOM") >"$logs/ex-unit.log" 2>&1 || true
  awk '/^ +[0-9]+\) / { sub(/^ +[0-9]+\) /, ""); print "failed", $0 }
    /^[0-9]+ tests, [0-9]+ failure/ { passed = $1 - $3 }
    /^Result: [0-9]+/ { passed = $2 + 0 }
    END { for (i = 0; i < passed; i++) print "passed ExUnit"; if (!passed) print "failed ExUnit, where no test has passed" }' "$logs/ex-unit.log"
}

run_package() { run_classes tests/beam MixPackageBeamTest --exclude-methodname '.*#itsOwnTestsPass'; }

# An earlier page cannot name later properties.
part_starter() { run_classes modules/spring-boot-starter '.*Test' --exclude-methodname '.*#thePageHasAllProperties'; }

part_guides() {
  run_classes app DiscoveryPageTest
  run_classes modules/swarm '.*PageTest'
  run_classes modules/testkit '.*(Page|Example)Test'
  # The last two assert which values an Elixir program gets.
  run_classes tests/beam '.*PageTest|ReadmeTest|PubSubBeamTest|ElixirProcessesBeamTest'
}

part_examples() {
  local pom
  "$root/starling" --version >/dev/null
  run_classes tests/beam '.*ExampleTest'
  run_classes tests/deployment DeploymentTest --include-methodname '.*#oneOwnerOfEachDevice'
  # Keeps the history and the logs of its nodes.
  find "$tree/tests/deployment/target" -name 'deployment-*' -prune -exec cp -R {} "$logs" \;
  for pom in "$built"/examples/*/pom.xml; do run_maven_example "${pom%/*}"; done
}

part_package() {
  [ ! -d "$tree/modules/elixir/test" ] || run_ex_unit
  run_package
}

# Only the JVM nodes are upgraded.
part_nodes() {
  use_package "$built"
  run_package
}

# run_compat release|present ARGUMENT...: runs Java with the present programs of tests/compat, and the libraries of that build.
run_compat() {
  local libraries
  libraries=$(<"$root/tests/compat/target/test.classpath")
  [ "$1" = present ] || libraries=$built/own-classes:$(tr : '\n' <<<"$libraries" | grep -vF "$root/" | paste -sd : -)
  isolated "${JAVA_HOME:+$JAVA_HOME/bin/}java" -XX:+UseSerialGC -cp "$root/tests/compat/target/test-classes:$libraries" "${@:2}" 2>>"$logs/$1.log"
}

# Only prints. StopsTest judges the present code. The first three releases have no outbox.
print_stops() {
  local build
  [ -f "$built/own-classes/dev/starling/swarm/Outbox.class" ] || return 0
  for build in release present; do
    run_compat "$build" -XX:TieredStopAtLevel=1 dev.starling.compat.stops.Stops "$logs/$build" >"$logs/$build.txt" || return 1
  done
  printf '%-42s\t%s\t%s\n' lost/repeated/misreported "$release" present
  cut -f 2 "$logs/present.txt" | paste "$logs/release.txt" -
}

# Fails if a figure is a quarter worse. The first five releases have no restricted leaves.
# Both builds run at once, which changes no figure, because the time is simulated.
print_fleets() {
  local job failed=0
  [ -d "$built/own-classes/dev/starling/core/restricted" ] || return 0
  run_compat release dev.starling.compat.fleets.Fleets "${STARLING_FLEETS:-}" >"$logs/release.txt" &
  job=$!
  run_compat present dev.starling.compat.fleets.Fleets "${STARLING_FLEETS:-}" >"$logs/present.txt" || failed=1
  wait "$job" && [ "$failed" = 0 ] || return 1
  printf 'longest delays in seconds, and kilobytes for each leaf: %s, then the present code\n' "$release"
  run_compat present dev.starling.compat.fleets.Table "$logs/release.txt" "$logs/present.txt"
}

# judge PART: compares its results with the listed differences.
judge() {
  awk -v prefix="$release $1 " '
    FILENAME ~ /differences.txt$/ { if (index($0, prefix) == 1) listed[substr($0, length(prefix) + 1)]; next }
    { count[$1]++; test = substr($0, length($1) + 2) }
    $1 == "skipped" { print "skipped: " prefix test; seen[test] }
    $1 == "failed" { seen[test]; if (!(test in listed)) { print "DIFFERS: " prefix test; wrong++ } else known++ }
    END {
      for (test in listed) if (!(test in seen)) { print "LISTED, BUT DOES NOT DIFFER: " prefix test; wrong++ }
      printf "%s%d passed, %d differ as listed, %d unexpected\n", prefix, count["passed"], known, wrong
      exit wrong > 0 || !count["passed"]
    }' "$root/tests/compat/differences.txt" "$logs/results.txt"
}

[ -d "$built" ] || build_release
build_clone
make_tree
status=0
for part in $parts; do
  logs=$out/$release/$part
  rm -rf "$logs"
  mkdir -p "$logs"
  use_package "$root"
  if [ "$part" = stops ] || [ "$part" = fleets ]; then
    "print_$part" || { say "see $logs"; status=1; }
  else
    "part_$part" >"$logs/results.txt"
    judge "$part" || { say "see $logs"; status=1; }
  fi
done
exit $status
