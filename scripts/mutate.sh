#!/usr/bin/env bash
# Plants small bugs in one package with PIT, one at a time, and lists those that its tests do not notice.
set -euo pipefail

root=$(cd "$(dirname "$0")/.." && pwd)
# shellcheck source=scripts/toolchain.sh
. "$root/scripts/toolchain.sh"
cd "$root"

usage="usage: scripts/mutate.sh [--built] [--tests PATTERNS] PACKAGE [CLASS...]
  PACKAGE  a package below dev.starling, such as core.time
  CLASS    only these of its classes; * stands for any text
  --tests  the test classes of the same module to run, such as 'Clock*,SwarmCoreTest'; default: those of the package.
           Tests with the tag slow, long or upgrade never run
  --built  compiles nothing, and takes the classes of the last run or of 'mvn -Pclasspaths test-compile'"

refuse() { say "$1"; say "$usage"; exit 2; }

built=false
patterns=()
names=()
while [ $# -gt 0 ]; do
  case $1 in
    --help) printf '%s\n' "$usage"; exit 0 ;;
    --built) built=true ;;
    --tests) [ -n "${2:-}" ] || refuse "--tests needs a value"; IFS=, read -ra patterns <<<"$2"; shift ;;
    -*) refuse "there is no option '$1'" ;;
    *) names+=("$1") ;;
  esac
  shift
done
[ ${#names[@]} -gt 0 ] || refuse "the package is missing"
[ ${#names[@]} -gt 1 ] || names+=('*')

package=${names[0]#dev.starling.}
folder=dev/starling/${package//.//}
module=
for each in modules/* app; do
  if compgen -G "$each/src/main/java/$folder/*.java" >/dev/null; then module=$each; fi
done
[[ -n $module && $package =~ ^[a-z0-9]+(\.[a-z0-9]+)*$ ]] || refuse "there is no package '${names[0]}'"

# classes FOLDER CONDITION...: prints the classes of the files that find selects, with their nested ones, as PIT takes them.
classes() {
  find "$@" -name '[A-Z]*.java' 2>/dev/null | sed 's|.*/java/||; s|\.java$||; s|/|.|g; s|.*|&,&$*,|' | tr -d '\n' | grep .
}

targets=
for name in "${names[@]:1}"; do
  targets+=$(classes "$module/src/main/java/$folder" -maxdepth 1 -name "$name.java") || refuse "$package has no class '$name'"
done
tests=
for name in "${patterns[@]+"${patterns[@]}"}"; do
  tests+=$(classes "$module/src/test/java" -name "$name.java" -name '*Test.java') || refuse "$module has no test class '$name'"
done
[ -n "$tests" ] || tests=$(classes "$module/src/test/java/$folder" -maxdepth 1 -name '*Test.java') ||
  refuse "$package has no tests of its own; name others with --tests"

need_java && need_maven || exit 1
[ $built = true ] || mvn -B -q -Pclasspaths -pl "$module" -am test-compile >&2
[ -f "$module/target/test.classpath" ] || refuse "$module is not built; leave out --built"
pit=$root/target/pit.classpath
if [ ! "$pit" -nt pom.xml ]; then
  mvn -B -q -N -Ppit dependency:build-classpath "-Dmdep.outputFile=$pit" >&2
  touch "$pit"
fi

cd "$module"
report=target/pit/$package
rm -rf "$report"
mkdir -p "$report"
say "mutating $package; the log is $module/$report/log"
jvm=(-XX:+UseSerialGC -XX:TieredStopAtLevel=1)
# The two added mutators find missing resets. One removes assignments to fields, the other calls such as Map.remove,
# which the defaults keep because they return a value.
if ! TEST_JAVA=${JAVA_HOME:+$JAVA_HOME/bin/}java "$root/scripts/isolated/bin/java" "${jvm[@]}" \
  -cp "$PWD/target/test-classes:$PWD/target/classes:$(<target/test.classpath):$(<"$pit")" \
  org.pitest.mutationtest.commandline.MutationCoverageReport \
  --targetClasses "${targets%,}" --targetTests "${tests%,}" --excludedGroups slow,long,upgrade \
  --mutators DEFAULTS,EXPERIMENTAL_MEMBER_VARIABLE,NON_VOID_METHOD_CALLS --excludedMethods toString,hashCode \
  --mutableCodePaths "$PWD/target/classes" --sourceDirs src/main/java --reportDir "$report" --outputFormats HTML,XML \
  --timeoutConst 2000 --jvmArgs "$(IFS=,; echo "${jvm[*]}"),-Xmx256m" >"$report/log" 2>&1; then
  tail -n 20 "$report/log" >&2
  say "PIT failed; see $module/$report/log"
  exit 1
fi

sed -n "s|.*detected='false' status='\([A-Z_]*\)'.*<sourceFile>\([^<]*\).*<lineNumber>\([0-9]*\).*<description>\([^<]*\).*|\2:\3: \1, \4|p" \
  "$report/mutations.xml" | sed 's|SURVIVED|survived|; s|NO_COVERAGE|not reached|; s|[a-z/]*/||g; s|&quot;|"|g' | sort -t: -k1,1 -k2,2n
count() { grep -c "$1" "$report/mutations.xml" || true; }
echo "$(count "detected='true'") killed, $(count "'SURVIVED'") survived, $(count "'NO_COVERAGE'") not reached; see $module/$report/index.html"
