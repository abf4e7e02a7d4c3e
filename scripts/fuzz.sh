#!/usr/bin/env bash
# Fuzzes the parsers by coverage with Jazzer, one format after the other, and fails if it finds a bug.
# usage: scripts/fuzz.sh [--seconds N] [terms] [frames] [deltas] [journal] [backup] [options]
#   --seconds N   the time for each format; 600 by default
# tests/fuzz/target/jazzer/FORMAT gets the log, each input that failed, and a corpus that later runs extend.
set -euo pipefail

root=$(cd "$(dirname "$0")/.." && pwd)
# shellcheck source=scripts/toolchain.sh
. "$root/scripts/toolchain.sh"
usage() {
  sed -n 's/^# usage/usage/p' "$root/scripts/fuzz.sh" >&2
  exit 2
}

seconds=600
formats=()
while [ $# -gt 0 ]; do
  case $1 in
    --seconds) [[ ${2:-} =~ ^[1-9][0-9]*$ ]] || usage; seconds=$2; shift ;;
    terms | frames | deltas | journal | backup | options) formats+=("$1") ;;
    *) usage ;;
  esac
  shift
done
[ ${#formats[@]} -gt 0 ] || formats=(terms frames deltas journal backup options)

need_java && need_maven || exit 1
cd "$root"
mvn -B -q -Pclasspaths -pl tests/fuzz -am test-compile
cd tests/fuzz

# Without stack traces, Jazzer would take different findings for the same.
java=("${JAVA_HOME:+$JAVA_HOME/bin/}java" -ea -Xmx1g -XX:+UseSerialGC -XX:-OmitStackTraceInFastThrow
  -Dio.netty.leakDetection.level=disabled -cp "target/test-classes:$(<target/test.classpath)")
# Jazzer's hooks fail in Netty, and those for regular expressions allocate more than the targets allow.
jazzer=(com.code_intelligence.jazzer.Jazzer --target_class=dev.starling.fuzz.JazzerEntry
  '--instrumentation_includes=dev.starling.**' '--instrumentation_excludes=dev.starling.fuzz.**:dev.starling.testkit.**'
  '--custom_hook_includes=dev.starling.**' --disabled_hooks=com.code_intelligence.jazzer.sanitizers.RegexRoadblocks
  --keep_going=50 -seed=1 -max_len=4096 -timeout=60 "-max_total_time=$seconds" -print_final_stats=1)

status=0
for format in "${formats[@]}"; do
  work=target/jazzer/$format
  mkdir -p "$work/corpus"
  say "fuzzing $format for $seconds s"
  "${java[@]}" "${jazzer[@]}" "--target_args=$format $work/corpus" "--reproducer_path=$work" \
    "-artifact_prefix=$work/" "$work/corpus" >"$work/log" 2>&1 || status=1
  # Jazzer itself ends with 0 after fewer findings than --keep_going allows.
  if grep -a '^== Java Exception' "$work/log"; then status=1; fi
  grep -aE '^#[0-9]+.DONE' "$work/log" || status=1
done
[ $status -eq 0 ] || say "FAILED: see the logs in tests/fuzz/target/jazzer"
exit $status
