#!/usr/bin/env bash
# Builds and tests the examples invoices, orders and bookings as a user would, against installed artifacts. Leaves Starling out of ~/.m2.
# usage: scripts/spring-example.sh [--boot-3 | --images | --phases | --applications]
#   --boot-3         also with Spring Boot 3.5: they must work with the documented Netty property, and name it without
#   --images         instead takes the first two through their tests, AOT processing, a training run and a start of two instances,
#                    with the profile "production" and both versions; needs root
#   --phases         instead runs the starter's tests of builds, refreshes and pauses with Spring Boot 3.5 and Spring Cloud
#   --applications   instead runs the programs of tests/spring with both versions; needs root
set -euo pipefail

root=$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/.." && pwd)
# shellcheck source=scripts/toolchain.sh
. "$root/scripts/toolchain.sh"
case ${1:-} in
  "" | --boot-3 | --images | --phases | --applications) ;;
  *) say "usage: scripts/spring-example.sh [--boot-3 | --images | --phases | --applications]"; exit 2 ;;
esac
need_java && need_maven || exit 1
work=$root/target/spring-example
repository=$work/repository
boot_3=3.5.16
cloud_3=4.3.0
older="/spring-boot-starter-parent/{n;s:>.*<:>$boot_3<:}"

maven() { mvn -B -q "-Dmaven.repo.local=$repository" "$@"; }
property() { sed -n "s:.*<$1>\(.*\)</$1>.*:\1:p" "$root/pom.xml"; }

# build EXAMPLE-VARIANT SED_SCRIPT [ARGUMENT_OF_MAVEN...]: builds a copy of an example, whose pom the script edits.
build() {
  local example=$root/examples/${1%%-*}
  rm -rf "${work:?}/$1"
  mkdir "$work/$1"
  cp -r "$example/src" "$work/$1"
  sed "$2" "$example/pom.xml" >"$work/$1/pom.xml"
  maven -f "$work/$1/pom.xml" "${@:3}" package >"$work/$1.log" 2>&1
}

fail() {
  tail -n 40 "$work/$1.log" >&2
  say "$2; see $work/$1.log"
  exit 1
}

# The private repository shares all other groups with that of the user, so that nothing is downloaded twice.
mkdir -p "$repository/dev"
for group in "$HOME"/.m2/repository/* "$HOME"/.m2/repository/dev/*; do
  link=$repository/${group#"$HOME"/.m2/repository/}
  [ ! -d "$group" ] || [ "$link" = "$repository/dev/starling" ] || [ -e "$link" ] || ln -s "$group" "$link"
done

if [ ! -f "$work/installed" ] || [ -n "$(
  find "$root/modules" "$root/pom.xml" -name target -prune -o -type f -newer "$work/installed" -print -quit
)" ]; then
  say "installing Starling into $repository"
  maven -f "$root/pom.xml" -pl modules/spring-boot-starter,modules/testkit -am install -DskipTests -Dspotless.check.skip=true >&2
  touch "$work/installed"
fi

with_boot_3="$older;s:<properties>:&<netty.version>$(property netty.version)</netty.version>:"

# image EXAMPLE-VARIANT SED_SCRIPT
image() {
  local profile=-Dspring.profiles.active=production
  say "checking $1"
  build "$1" "$2" "$profile" "-Dspring-boot.aot.jvmArguments=$profile" compile spring-boot:process-aot ||
    fail "$1" "the example fails with the settings of production"
  unshare -n sh -c 'ip link set lo up && exec "$@"' sh "$root/scripts/spring-image.sh" "${1%%-*}" "$work/$1" "$work/secrets"
}

if [ "${1:-}" = --images ]; then
  rm -rf "$work/secrets"
  "$root/starling" certs --dir "$work/secrets" 127.0.0.1 >/dev/null
  mv "$work/secrets/127.0.0.1.pem" "$work/secrets/node.pem"
  mv "$work/secrets/127.0.0.1-key.pem" "$work/secrets/node-key.pem"
  for secret in cookie http-token; do
    (umask 077 && od -An -N24 -tx1 /dev/urandom | tr -d ' \n' >"$work/secrets/$secret")
  done
  for example in invoices orders; do
    image "$example-image-4" ""
    image "$example-image-3" "$with_boot_3"
  done
  say "the images of the examples work with Spring Boot 4 and $boot_3"
  exit 0
fi

if [ "${1:-}" = --applications ] || [ "${1:-}" = --phases ]; then
  # shellcheck source=scripts/spring-applications.sh
  . "$root/scripts/spring-applications.sh"
  "check_${1#--}"
  exit 0
fi

for example in invoices orders bookings; do
  say "building and testing examples/$example"
  build "$example-boot-4" "" || fail "$example-boot-4" "the example fails"
  "${JAVA_HOME:+$JAVA_HOME/bin/}java" -Djarmode=tools -jar "$work/$example-boot-4/target/$example.jar" \
    extract --destination "$work/$example-boot-4/extracted" >&2
done
[ "${1:-}" = --boot-3 ] || exit 0

say "the same with Spring Boot $boot_3"
for example in invoices orders bookings; do
  build "$example-boot-3" "$with_boot_3" ||
    fail "$example-boot-3" "the example fails with Spring Boot $boot_3"
done
if build invoices-old-netty "$older" || ! grep -q "Starling needs Netty 4.2" "$work/invoices-old-netty.log"; then
  fail invoices-old-netty "with the Netty of Spring Boot $boot_3, the error does not name the cure"
fi
say "the examples work with Spring Boot 4 and $boot_3"
