#!/usr/bin/env bash
# Deploys a small service on real processes, with rollouts and faults that a seed decides, and judges the history.
# Needs root: all processes run in network namespaces of their own. scripts/deployments.sh --help lists the options.
set -euo pipefail

root=$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/.." && pwd)
java=${JAVA_HOME:+$JAVA_HOME/bin/}java
module=$root/tests/deployment
# shellcheck source=scripts/toolchain.sh
. "$root/scripts/toolchain.sh"
PATH=$PATH:/usr/sbin

need_java && need_maven || exit 1
command -v ip >/dev/null || install_packages iproute2
command -v dnsmasq >/dev/null || install_packages dnsmasq-base
command -v nft >/dev/null || install_packages nftables
unshare -n true || { say "this user cannot create network namespaces; run this as root"; exit 1; }

# The orchestrator runs in the folder of its module, as the tests do, so paths must be absolute.
arguments=()
spring=false
patience=90 # In seconds. Spring needs much longer to start.
while [ $# -gt 0 ]; do
  case $1 in
    --from=* | --out=* | --check=*) arguments+=("${1%%=*}=$(realpath -m "${1#*=}")") ;;
    --from | --out | --check) arguments+=("$1=$(realpath -m "${2:?$1 needs a path}")") && shift ;;
    --spring) arguments+=("$1") && spring=true && patience=300 ;;
    *) arguments+=("$1") ;;
  esac
  shift
done

# Runs that start side by side share one build.
class_path=$module/target/class-path
mkdir -p "$module/target"
(
  flock 9
  if [ ! -f "$class_path" ] || [ -n "$(
    find "$root" -name target -prune -o -type f \( -name pom.xml -o -path '*/src/*' \) -newer "$class_path" -print -quit
  )" ]; then
    say "building Starling and its tests"
    mvn -B -q -f "$root/pom.xml" -pl tests/deployment -am package dependency:build-classpath -DskipTests \
      -Dspotless.check.skip=true -Dmdep.outputFile=target/class-path -Dmdep.regenerateFile=true >&2
  fi
  [ $spring = false ] || "$root/scripts/spring-example.sh"
) 9>"$module/target/.build-lock"

cd "$module"
exec unshare -n "$java" -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Dstarling.patience=$patience \
  -cp "$module/target/test-classes:$(<"$class_path")" dev.starling.deployment.Orchestrator "${arguments[@]}"
