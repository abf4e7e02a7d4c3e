#!/usr/bin/env bash
# A part of "spring-example.sh --images", which runs it in a network of its own. Makes the class archive of an example that
# was built with AOT processing and the profile "production". Then it starts two instances from both.
# usage: scripts/spring-image.sh invoices|orders FOLDER SECRETS_DIR
set -euo pipefail

example=$1
cd "$2"
java=("${JAVA_HOME:+$JAVA_HOME/bin/}java" -Xmx256m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC)
application=(-Dspring.aot.enabled=true -jar "$PWD/image/$example.jar" --spring.profiles.active=production)
trap 'jobs -p | xargs -r kill 2>/dev/null; wait' EXIT

fail() { echo "$example: $1; see the logs in $PWD" >&2; exit 1; }

# await WHAT COMMAND...
await() {
  local end=$((SECONDS + 180))
  until "${@:2}"; do
    [ $SECONDS -lt $end ] || fail "not within 3 minutes: $1"
    sleep 0.5
  done
}

# answers PATTERN ARGUMENT_OF_CURL...
answers() { [[ $(curl -s --noproxy '*' "${@:2}") =~ $1 ]]; }

# It has no variable, secret or database, and must leave nothing but the archive.
train() {
  "${java[@]}" -Djarmode=tools -jar "target/$example.jar" extract --destination image >training.log
  mkdir home
  (cd home && HOME=$PWD "${java[@]}" "-Duser.home=$PWD" -XX:ArchiveClassesAtExit=../image/classes.jsa \
    -Dspring.context.exit=onRefresh "${application[@]}" --spring.sql.init.mode=never) >>training.log 2>&1 ||
    fail "the training run fails"
  [ -s image/classes.jsa ] || fail "the training run makes no archive"
  rmdir home || fail "the training run leaves files"
}

# start NUMBER SECRETS_DIR
start() {
  NODE_NAME=node$1@127.0.0.1 NODE_NAMES=node1@127.0.0.1,node2@127.0.0.1 JOIN_ONLY=false DATA_DIR=$PWD/data$1 \
    SECRETS_DIR=$2 DASHBOARD_ADDRESS=127.0.0.1:404$1 "${java[@]}" -Xshare:on -XX:SharedArchiveFile=image/classes.jsa \
    "${application[@]}" --server.address=127.0.0.1 "--server.port=808$1" "--$example.cron=*/2 * * * * *" \
    --management.endpoint.health.show-details=always >"node$1.log" 2>&1 &
}

reports() { grep -s 'report begins' ledger.log || true; }
has_reports() { [ "$(reports | wc -l)" -ge "$1" ]; }

check_invoices() {
  await "three more reports" has_reports $(($(reports | wc -l) + 3))
  [ "$(reports | cut -d ' ' -f 2 | sort -u | wc -l)" = 1 ] || fail "both instances run the job"
  answers '^401$' -o /dev/null -w '%{http_code}' http://127.0.0.1:4041/api/v1/node || fail "the API asks for no token"
}

check_orders() {
  answers '^0$' http://127.0.0.1:8082/prices/7 || fail "the price is not served"
  answers '^$' -X PUT http://127.0.0.1:8081/prices/7/250 || fail "the price is not changed"
  await "the other instance evicts the price" answers '^250$' http://127.0.0.1:8082/prices/7
}

train
if [ "$example" = orders ]; then
  "${java[@]}" -Dh2.bindAddress=127.0.0.1 -cp 'image/lib/*' org.h2.tools.Server -tcp -ifNotExists >database.log 2>&1 &
  await "the database" grep -q running database.log
fi
start 1 "$3"
start 2 "$3"
for number in 1 2; do
  await "instance $number is ready" \
    answers '"starlingQuorum":\{[^}]*"reachable":2' -f "http://127.0.0.1:808$number/actuator/health"
done
"check_$example"
! grep -E 'AOT processing|not expanded|has no effect' node?.log || fail "a start warns of its settings"
