# shellcheck shell=bash disable=SC2154 # A part of spring-example.sh, which sets the variables.
# Runs the programs of tests/spring: whole applications in processes of their own.

# applications NAME SED_SCRIPT: builds them, with a pom that the script edits.
applications() {
  rm -rf "${work:?}/$1"
  mkdir "$work/$1"
  cp -r "$root/tests/spring/src" "$work/$1"
  sed "$2" "$root/tests/spring/pom.xml" >"$work/$1/pom.xml"
  maven -f "$work/$1/pom.xml" compile dependency:build-classpath -Dmdep.outputFile=classpath -DincludeScope=runtime \
    >"$work/$1.log" 2>&1 || fail "$1" "the applications do not build"
}

# check NAME PROGRAM ARGUMENT...: they use fixed ports, so each has a network of its own.
check() {
  local folder=$work/$1
  (cd "$folder" && unshare -n -m sh -c 'ip link set lo up && exec "$@"' sh \
    "${JAVA_HOME:+$JAVA_HOME/bin/}java" -XX:TieredStopAtLevel=1 -cp "$folder/target/classes:$(<classpath)" "check.$2" "${@:3}") ||
    { say "$2 fails; see the logs in $folder"; exit 1; }
}

build_applications() {
  local netty jackson cloud="s:\(<spring-cloud-context.version>\)[^<]*:\1$cloud_3:"
  netty="s:<properties>:&<netty.version>$(property netty.version)</netty.version>:"
  applications applications-4 "$netty"
  # The dependencies that the manual names for Spring Boot 3.5.
  jackson=$(sed -n '/JacksonCodec. needs/,/^## /{/^ *</p}' "$root/docs/guides/spring-boot.md" | tr -d '\n')
  applications applications-3 "$older;$netty;$cloud;s:<dependencies>:&$jackson:"
}

# The starter's own build has only Spring Boot 4, and no Spring Cloud.
check_phases() {
  local name only tests=src/test/java/dev/starling/spring
  build_applications
  for name in applications-4 applications-3; do
    say "testing the starter in $name"
    cp "$root/modules/spring-boot-starter/$tests"/{Contexts,Warnings,BuiltShop}.java \
      "$root/modules/spring-boot-starter/$tests"/{ProductionSettings,BuildPhases,Placeholders,RefreshedJobs,PausedJobs}Test.java \
      "$work/$name/$tests"
    if [ $name = applications-3 ]; then only='*Test'; else only=SpringCloudTest; fi
    maven -f "$work/$name/pom.xml" test "-Dtest=$only" >"$work/$name.log" 2>&1 || fail $name "the tests fail"
  done
}

check_applications() {
  build_applications
  for name in applications-4 applications-3; do
    say "checking $name"
    check $name Codecs
    check $name SameAnswers
    check $name LostMajority
  done
  check applications-4 Pods
}
