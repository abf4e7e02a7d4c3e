#!/usr/bin/env bash
# Runs one job of ./test in the root of the project, and prints its result. The folder target/tests/NAME gets its output and
# JUnit's report, and the file "passed" if it has.
# usage: scripts/run-job.sh QUEUE NAME
set -uo pipefail
read -ra job < <(grep "^$2 " "$1")
shift
export REPORTS=$PWD/target/tests/$1
mkdir -p "$REPORTS"

TIMEFORMAT='%0R s, %0U + %0S s of processor time'
{ time "${job[@]:1}" >"$REPORTS/output" 2>&1 </dev/null; } 2>"$REPORTS/time"
code=$?

if [ $code -eq 0 ]; then
  : >"$REPORTS/passed"
  printf 'passed  %-24s %s\n' "$1" "$(<"$REPORTS/time")"
else
  # JUnit lists the failures last. One write keeps the lines of several jobs apart.
  printf 'FAILED  %-24s exit code %s; its whole output is in %s\n%s\n' "$1" $code "$REPORTS/output" "$(
    { sed -n '/^Failures (/,/^Test run finished/p' "$REPORTS/output" | grep . || tail -n 40 "$REPORTS/output"; } | sed -n 1,80p
  )"
fi
