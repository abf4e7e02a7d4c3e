# shellcheck shell=bash
# shellcheck disable=SC2034,SC2154 # ./test has the variables.
# Sourced by ./test: the parts of ./test --long. Together they run each test of the short form, too.

options=(-Dstarling.long=true "-Dtest.timeout=1 h" -Dsurefire.timeout=14400)

# run_tests OPTION...: runs Maven and adds the numbers of its reports, which the next run replaces.
run_tests() {
  find . -path '*/target/surefire-reports/*.xml' -exec rm -f {} +
  # A failed test does not keep the modules that depend on it from being tested.
  maven -fae verify -Dmaven.test.failure.ignore=true "${options[@]}" "$@" || status=1
  count_reports . -path '*/target/surefire-reports/*'
}

# run_only MODULES CLASSES OPTION...: builds the modules and what they need, and runs only these classes.
run_only() { run_tests -pl "$1" -am "-Dtest=$2" -Dsurefire.failIfNoSpecifiedTests=false -Dspotless.check.skip=true "${@:3}"; }

# run_module FOLDER OPTION...: the tests of a module are those in its own package.
run_module() {
  local package=${1##*/}
  run_only "$1" "dev/starling/${package%%-*}/**/*Test" "${@:2}"
}

part_lint() {
  need_linters
  mvn -B -q -Pclasspaths spotless:check test-compile && lint/run --built sources tests "${lint[@]+"${lint[@]}"}" || status=1
}

part_modules() {
  # Without it, the test of the recipe for databases reports that it is skipped.
  compgen -G '/usr/lib/postgresql/*/bin/initdb' >/dev/null || install_packages postgresql || true
  run_tests -pl '!lint,!tests/simulator,!tests/beam,!tests/deployment' -Dspotless.check.skip=true
}

first_seed=${STARLING_FIRST_SEED:-$(date +%s)}
[[ $first_seed =~ ^(0|[1-9][0-9]{0,17})$ ]] || refuse "STARLING_FIRST_SEED must be a whole number, not '$first_seed'"
bookings_minutes=${STARLING_BOOKINGS_MINUTES:-15}
# The programs under test get none of this script's variables.
unset STARLING_FIRST_SEED STARLING_BOOKINGS_MINUTES
[[ $bookings_minutes =~ ^[1-9][0-9]{0,4}$ ]] ||
  refuse "STARLING_BOOKINGS_MINUTES must be a whole number from 1 to 99999, not '$bookings_minutes'"

# These take hours, so they are parts of their own.
election_tests=DeploymentFaultsTest,TopologyFaultsTest
lock_tests=LockFaultsTest,GrantFaultsTest,ShardFaultsTest,UpdateFaultsTest,DurableFaultsTest
link_tests=FleetFaultsTest,LinkFaultsTest,ShapedFaultsTest

# run_simulator CLASSES: one method runs up to 10,000 histories.
run_simulator() {
  say "the first seed is $first_seed; to repeat this run, set STARLING_FIRST_SEED=$first_seed"
  run_only tests/simulator "$1" "-Dstarling.firstSeed=$first_seed" "-Dtest.timeout=4 h"
}

part_simulator() {
  local others=",$election_tests,$lock_tests,$link_tests"
  run_simulator "dev/starling/simulator/**/*Test${others//,/,!}"
}

part_elections() { run_simulator "$election_tests"; }

part_locks() { run_simulator "$lock_tests"; }

part_links() { run_simulator "$link_tests"; }

# run_processes CLASSES OPTION...: runs classes of tests/beam.
run_processes() { [ "$beam" = false ] || run_only tests/beam "$@"; }

part_beam() { run_processes 'dev/starling/beam/**/*BeamTest'; }

part_networks() { run_processes 'dev/starling/beam/**/*NetworkTest,KubernetesApiTest'; }

part_processes() { run_processes 'dev/starling/beam/**/*Test,!*BeamTest,!*NetworkTest,!KubernetesApiTest,!PlatformsTest'; }

part_deployments() { [ "$beam" = false ] || run_module tests/deployment; }

part_upgrades() {
  local jar tests='dev/starling/beam/upgrades/*Test,*NetworkTest#*Release,*BeamTest#*Release,*ProcessesTest#*Release*'
  if ! jar=$(scripts/released.sh last); then
    missing "upgrades from the last release, because scripts/released.sh could not build it; see above"
  elif [ "$beam" = true ]; then
    run_only tests/deployment "$tests,*DeploymentTest#*UpgradeFromTheLastRelease" "-Dstarling.previous=$jar"
    scripts/released-programs.sh || status=1
  fi
}

part_browser() { if need_browser; then run_module tests/browser -Dbrowser.skip=false; fi; }

part_model() { ! need_spin || docs/internals/protocols/model/check.sh --long || status=1; }

part_benchmarks() {
  run_only benchmarks/runner,benchmarks/workload,benchmarks/links,benchmarks/counter 'dev/starling/benchmarks/**/*Test' -Pbenchmarks
  mvn -B -q -Pbenchmarks,classpaths test-compile && lint/run --built sources || status=1
  if [ "$beam" = true ]; then
    ./benchmarks/run --quick || status=1
  else
    skipped+=("the benchmarks, because Erlang creates their samples")
  fi
  if unshare --net --pid --fork true 2>/dev/null; then
    benchmarks/fleet/run operations --vehicles 300 --keys 1000 || status=1
  else
    skipped+=("the reference fleet, because it needs root")
  fi
}

# Six real processes with TLS on one radio channel. The row fails on a lost order, and on a node that is reported down.
part_channel() {
  if [ "$beam" = true ] && unshare --net chrt --rr 1 ip tuntap add mode tun 2>/dev/null; then
    benchmarks/links/run --contenders starling --rows channel --samples 1 || status=1
  else
    missing "the radio channel, because it needs root, Erlang, real-time scheduling and /dev/net/tun"
  fi
}

part_packages() {
  if on_debian && [ "$(id -u)" -eq 0 ]; then
    scripts/check-package.sh || status=1
  else
    missing "the packages, because only root can install them, and only on Debian"
  fi
}

part_install() {
  scripts/check-versions.sh || status=1
  scripts/check-install.sh || status=1
}

part_fuzz() { scripts/fuzz.sh --seconds 20 || status=1; }

part_spring() {
  scripts/spring-example.sh --boot-3 || status=1
  scripts/spring-example.sh --phases || status=1
  if unshare -n true 2>/dev/null; then
    scripts/spring-example.sh --images || status=1
    scripts/spring-example.sh --applications || status=1
    scripts/deployments.sh --spring --seed=4 --lease-ms=3000 \
      --steps=surge,crash,rolling_restart,partition,blue_green,replace_unreachable || status=1
    scripts/deployments.sh --spring --services --seed=4 --lease-ms=5000 \
      --steps=long_partition,crash,surge,partition,crash,rolling_restart,partition || status=1
    scripts/deployments.sh --spring --bookings --seed=4 --lease-ms=5000 "--minutes=$bookings_minutes" || status=1
  else
    missing "the deployment of the Spring example, because only root can create network namespaces"
  fi
}

# The short form is enough to compare the releases of OTP.
part_otp27() {
  local commands options=(-Dsurefire.timeout=2700 -Dbeam.skip=false -Dstarling.otp=27)
  if commands=$(scripts/beam-suite.sh --suite trixie); then
    mkdir -p tests/beam/target
    echo "on OTP 27 of Debian 13:" | tee -a tests/beam/target/results.txt
    PATH=$commands:$PATH run_module tests/beam
  else
    missing "BEAM tests on OTP 27, because scripts/beam-suite.sh could not install it; see above"
  fi
}

part_platforms() {
  local platform java
  if ! unshare -n ip link set lo up 2>/dev/null; then
    missing "arm64 and Windows, because this user cannot create network namespaces (unshare -n, ip link)"
    return
  fi
  for platform in arm64 windows; do
    if ! java=$(scripts/emulated-java.sh $platform); then
      missing "the platform $platform, because scripts/emulated-java.sh could not install its JVM; see above"
      continue
    fi
    # Wine's server opens all sockets, in the network of the test that has started it. So two runs cannot share it.
    {
      flock 9
      run_only tests/beam PlatformsTest -Dbeam.skip=false "-Dstarling.platform=$platform" "-Dstarling.platform.java=$java" 9<&-
      [ $platform != windows ] || WINEPREFIX=${java%/*}/prefix wineserver --kill
    } 9<"$java"
  done
}

# run_parts NAMES: a failed part does not stop the others.
run_parts() {
  local part start failed_before skipped_before verdict verdicts=() any_status
  need_programs
  [ "$beam" = false ] || options+=(-Dbeam.skip=false)
  any_status=$status
  for part in $1; do
    say "part $part"
    start=$SECONDS failed_before=$failed skipped_before=${#skipped[@]} status=0 verdict=passed
    "part_$part"
    [ ${#skipped[@]} -eq "$skipped_before" ] || verdict="passed, except what was skipped,"
    [ "$status" -eq 0 ] && [ "$failed" -eq "$failed_before" ] || verdict=FAILED
    verdicts+=("part $part: $verdict after $((SECONDS - start)) s")
    any_status=$((any_status | status))
  done
  status=$any_status
  printf '%s\n' "${verdicts[@]}"
}
