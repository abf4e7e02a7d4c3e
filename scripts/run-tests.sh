#!/usr/bin/env bash
# Runs built tests of one module with JUnit's console launcher, in a network of their own. "mvn -Pclasspaths" writes the class path.
# usage: scripts/run-tests.sh MODULE [-DPROPERTY=VALUE | -XOPTION_OF_THE_JVM | OPTION_OF_THE_LAUNCHER]...
set -euo pipefail
root=$(CDPATH='' cd -P "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
# shellcheck source=scripts/toolchain.sh
. "$root/scripts/toolchain.sh"
cd "$root/$1"

jvm=()
options=()
for word in "${@:2}"; do
  if [[ $word == -[DX]* ]]; then jvm+=("$word"); else options+=("$word"); fi
done
[ -z "${REPORTS:-}" ] || options+=("--reports-dir=$REPORTS")

# Idle schedulers of Erlang would spin, which takes a third of the processor time of a test's nodes.
export ERL_FLAGS="+sbwt none +sbwtdcpu none +sbwtdio none ${ERL_FLAGS:-}"

class_path=$PWD/target/test-classes:$PWD/target/classes
if on_windows; then class_path="$(cygpath -pm "$class_path");"; else class_path+=:; fi

TEST_JAVA=${JAVA_HOME:+$JAVA_HOME/bin/}java exec "$root/scripts/isolated/bin/java" @target/test.args \
  ${jvm[@]+"${jvm[@]}"} -cp "$class_path$(<target/test.classpath)" org.junit.platform.console.ConsoleLauncher \
  execute --disable-banner --disable-ansi-colors --details=summary "${options[@]}"
