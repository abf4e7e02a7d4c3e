#!/usr/bin/env bash
# Lets the last release write data directories, a backup, a fence and certificates, for the tests here. Run it with each release that
# changes a format, and commit the folder. It needs root for a network of its own, and the Debian packages curl and libfaketime.
# usage: write-stored-data.sh STARLING_APP_JAR FOLDER
set -euo pipefail

if [ -z "${ISOLATED:-}" ]; then
  ISOLATED=yes exec unshare -n "$0" "$@"
fi
ip link set lo up
jar=$(readlink -f "$1")
mkdir "$2"
cd "$2"
work=$(mktemp -d)
trap 'jobs -p | xargs -r kill -9; rm -rf "$work"' EXIT
export STARLING_COOKIE=compat LC_ALL=C.UTF-8
declare -A pid port=([a]=4041 [b]=4042 [c]=4043)

# await COMMAND...: repeats the command for up to two minutes.
await() {
  for _ in $(seq 240); do
    "$@" >/dev/null 2>&1 && return
    sleep 0.5
  done
  echo "waited in vain for: $*" >&2
  return 1
}

# call NODE METHOD PATH [BODY [HEADER]]
call() {
  curl -fsS --noproxy '*' -X "$2" ${4:+-H Content-Type:application/json -d "$4"} ${5:+-H "$5"} \
    "http://127.0.0.1:${port[$1]}/api/v1/$3"
}

# start NODE DIRECTORY OPTION...
start() {
  java -XX:TieredStopAtLevel=1 -jar "$jar" node --name "$1@127.0.0.1" --data-dir "$2" --http "127.0.0.1:${port[$1]}" \
    --strategy epmd --hosts a@127.0.0.1,b@127.0.0.1,c@127.0.0.1 "${@:3}" >>"$work/log" 2>&1 &
  pid[$1]=$!
  await call "$1" GET node
}

# stop SIGNAL NODE...
stop() {
  local node
  for node in "${@:2}"; do kill "-$1" "${pid[$node]}"; done
  for node in "${@:2}"; do wait "${pid[$node]}" 2>/dev/null || true; done
}

shows() { call "$1" GET "$2" | grep -q "$3"; }

# record NODE FILE PATH...: saves the responses of the node as one JSON object, by path.
record() {
  local path separator='{'
  for path in "${@:3}"; do
    printf '%s"%s":%s\n' "$separator" "$path" "$(call "$1" GET "$path")"
    separator=,
  done >"$2"
  echo '}' >>"$2"
}

# The first process ends with kill -9, so that the second one writes a snapshot. Another node adds writes of its own.
start a clean
call a PUT overlay/entities/unit-1 '{"label":"Größe ✓","position":[48.2082,16.3738],"count":9007199254740993,"on":true}'
call a PUT overlay/entities/removed '{"label":"removed in the snapshot"}'
call a PUT overlay/entities/later '{"label":"removed in the log"}'
call a DELETE overlay/entities/removed
call a POST overlay/waypoints '{"id":"w1","position":[1.5,-2.0],"label":"first"}' >/dev/null
paths=(overlay maps maps/prices sets sets/blocked counters)
call a PUT maps/prices/ACME '{"cents":1250,"tags":["x","y"]}'
call a PUT maps/prices/removed 1
call a PUT sets/blocked/203.0.113.7
call a PUT sets/blocked/removed
call a POST counters/hits '{"add":5}' >/dev/null
stop KILL a
start a clean
start b "$work/b"
call a DELETE overlay/entities/later
call a PUT overlay/annotations/note '{"text":"line 1\nline 2","nested":{"empty":[]}}'
call a DELETE maps/prices/removed
call a DELETE sets/blocked/removed
call b PUT maps/prices/text '"of b"'
call b POST counters/hits '{"add":-2}' >/dev/null
call b PUT overlay/entities/unit-2 '{"label":"written by b"}'
await shows a overlay unit-2
stop TERM b
record a expected.json "${paths[@]}"
java -jar "$jar" backup backup --url "http://127.0.0.1:${port[a]}"
cp -r clean killed
stop TERM a

# A term is at least the time of its election. With clocks in 2090, only the stored vote leads to a higher one.
faketime=(/usr/lib/*/faketime/libfaketimeMT.so.1)
offset=$(($(date -d 2090-01-01 +%s) - $(date +%s)))
in_2090() {
  LD_PRELOAD=${faketime[0]} FAKETIME=+$offset FAKETIME_DONT_FAKE_MONOTONIC=1 FAKETIME_FORCE_MONOTONIC_FIX=0 "$@"
}
start_in_2090() { in_2090 start "$@"; }
mkdir voters
for node in a b c; do start_in_2090 "$node" "voters/$node" --quorum-size 2; done
for node in a b c; do await shows "$node" topology '"token":"'; done
call a PUT 'maps/sessions/s1?ttlMs=315360000000' '"expires"'
for node in b c; do await grep -q expires "voters/$node/log-1"; done
token=$(call a GET topology | sed 's/.*"token":"\([^"]*\)".*/\1/')
stop KILL a b c

cat >"$work/Raise.java" <<JAVA
class Raise {
  public static void main(String[] arguments) {
    dev.starling.swarm.Fence.inFile(java.nio.file.Path.of("fence")).run(dev.starling.core.api.Token.parse("$token"), () -> {});
  }
}
JAVA
java -cp "$jar" "$work/Raise.java"
echo "$token" >token.txt

mkdir seats
for node in a b c; do start_in_2090 "$node" "seats/$node" --voters 3; done
for node in a b c; do await shows "$node" voters '\("present".*\)\{3\}'; done
await call a POST 'locks/held?ttlMs=604800000&owner=compat'
lease=$(call b POST 'locks/released?ttlMs=604800000' | sed 's/.*"lease":"\([^"]*\)".*/\1/')
call b DELETE "locks/released/$lease"
# The release is stored with this grant at the latest.
call c POST 'locks/last?ttlMs=604800000' >/dev/null
record a seats/expected.json voters locks
stop KILL a b c

# More than 200,000 bytes of locks are stored in format 2.
mkdir large
for node in a b c; do start_in_2090 "$node" "large/$node" --voters 3; done
for node in a b c; do await shows "$node" voters '\("present".*\)\{3\}'; done
padding=$(printf 'x%.0s' {1..120})
await call a POST 'locks/held?ttlMs=604800000&owner=compat'
call a POST "locks/order[100-649]$padding?ttlMs=604800000&owner=$padding" >/dev/null
lease=$(call b POST 'locks/released?ttlMs=604800000' | sed 's/.*"lease":"\([^"]*\)".*/\1/')
call b DELETE "locks/released/$lease"
call c POST 'locks/last?ttlMs=604800000' >/dev/null
record a large/expected.json voters locks
# The test starts a and c: one was killed, and one has stopped cleanly.
stop KILL a b
stop TERM c
rm -r large/b

# A program that ends without closing its node leaves the record of the shutdown hook.
cp -r clean hook
cat >"$work/Exit.java" <<JAVA
class Exit {
  public static void main(String[] arguments) {
    dev.starling.swarm.Swarm.builder().name("a@127.0.0.1").cookie("compat").dataDirectory(java.nio.file.Path.of("hook")).start();
    System.exit(0);
  }
}
JAVA
java -cp "$jar" "$work/Exit.java" 2>>"$work/log"

# With a clock in 2090, the pending messages do not expire while the files age.
mkdir orders
paths=(outbox)
# order TEXT [LIFETIME_MS]: a stores it for b.
order() {
  paths+=("outbox/$(call a POST outbox "{\"to\":\"b@127.0.0.1\",\"body\":\"$1\",\"lifetimeMs\":${2:-604800000}}" | cut -d '"' -f 4)")
}
start_in_2090 a orders/clean
start_in_2090 b orders/receiver --inbox
order delivered
await shows b inbox delivered
call b DELETE "inbox/$(call b GET inbox | sed 's/.*"id":"\([^"]*\)".*/\1/')"
await shows a "${paths[-1]}" delivered
order unconfirmed
await shows b inbox unconfirmed
stop KILL a b
start_in_2090 a orders/clean
order canceled
call a DELETE "${paths[-1]}" >/dev/null
order expired 1
await shows a "${paths[-1]}" expired
order 'Größe ✓'
record a orders/expected.json "${paths[@]}"
cp -r orders/clean orders/killed
stop TERM a

# A leaf remembers its swarm. Two idempotency keys are in its snapshot, and one is in its log.
mkdir leaf
paths=(maps/routes outbox 'outbox?outcome=expired&limit=2')
# report KEY: a stores the key as a message for b.
report() {
  local id
  id=$(call a POST outbox "{\"to\":\"b@127.0.0.1\",\"body\":\"$1\",\"lifetimeMs\":604800000}" "Idempotency-Key: $1" | cut -d '"' -f 4)
  echo "$1 $id" >>leaf/keys.txt
  paths+=("outbox/$id")
}
start_in_2090 b "$work/base" --swarm bench
start_in_2090 a leaf/clean --swarm bench --leaf
call b PUT maps/routes/north '"of the base"'
await shows a maps/routes north
stop TERM b
# The file outcomes-N appears at 1,000 outcomes. curl repeats the request, and does not send the fragment.
call a POST 'outbox#[1-1000]' '{"to":"b@127.0.0.1","body":0,"lifetimeMs":1}' >/dev/null
await shows a outbox '^\[\]'
report canceled
call a DELETE "${paths[-1]}" >/dev/null
report earlier
await compgen -G 'leaf/clean/outbox/outcomes-*'
stop KILL a
start_in_2090 a leaf/clean --swarm bench --leaf
report later
record a leaf/expected.json "${paths[@]}"
cp -r leaf/clean leaf/killed
stop TERM a

mkdir fleet reports
printf '%s\n' 'b@* all' 'unlisted refuse' \
  'a@127.0.0.1 restricted to:b@* write:maps/jobs/{name}/* write:sets/seen/* write:entities/{name} read:maps/limits/*' >fleet/rights
truck=(--leaf --swarm fleet --rights-file fleet/rights)
base=(--swarm fleet --rights-file fleet/rights)

# The base has notes of a restricted leaf. Then each of the two changes keys while the other is off.
start b fleet/base/clean "${base[@]}"
start a fleet/truck/clean "${truck[@]}"
for key in speed lifted; do call b PUT "maps/limits/$key" 80; done
await shows a maps/limits lifted
for key in kept dropped processed changed; do call a PUT "maps/jobs/a%2F$key?ack=one" '"sent"'; done
call a PUT 'sets/seen/dropped?ack=one'
stop TERM a
call b DELETE maps/jobs/a%2Fprocessed
call b DELETE maps/limits/lifted
call b PUT maps/limits/weight 40
cp -r fleet/base/clean fleet/base/killed
stop TERM b
# The unsent changes of the first start reach the snapshot, and those of the second stay in the log.
start a fleet/truck/clean "${truck[@]}"
call a DELETE maps/jobs/a%2Fdropped
call a PUT maps/jobs/a%2Fchanged '"Größe ✓"'
stop KILL a
start a fleet/truck/clean "${truck[@]}"
call a DELETE sets/seen/dropped
call a PUT sets/seen/added
call a PUT overlay/entities/a '{"km":12}'
call a PUT maps/jobs/a%2Fnew '"unsent"'
record a fleet/expected.json maps/jobs maps/limits sets/seen
cp -r fleet/truck/clean fleet/truck/killed
stop TERM a

# Messages for a pattern. A snapshot packs all outcomes but the last 1,000 into blocks.
paths=(outbox 'outbox?outcome=delivered&limit=40')
# to_any_base TEXT: a stores it with itself as its key.
to_any_base() {
  paths+=("outbox/$(call a POST outbox "{\"to\":\"b@*\",\"body\":\"$1\",\"lifetimeMs\":604800000}" "Idempotency-Key: $1" | cut -d '"' -f 4)")
}
start_in_2090 b "$work/any" --inbox=false
start_in_2090 a reports/clean
to_any_base packed
call a POST 'outbox#[1-1100]' '{"to":"b@*","body":0,"lifetimeMs":604800000}' >/dev/null
# These bodies fill the log, so that a snapshot follows.
call a POST 'outbox#[1-120]' "{\"to\":\"b@*\",\"body\":\"$(printf 'x%.0s' {1..7500})\",\"lifetimeMs\":604800000}" >/dev/null
await shows a outbox '^\[\]'
await test -f reports/clean/outbox/snapshot-2
stop TERM b a
# The body of a message for a receiver that is ready is copied into its record.
start_in_2090 b "$work/any" --inbox
start_in_2090 a reports/clean
to_any_base unconfirmed
await shows b inbox unconfirmed
to_any_base copied
stop KILL b
to_any_base waiting
record a reports/expected.json "${paths[@]}"
cp -r reports/clean reports/killed
stop TERM a

mkdir rounds aside awaiting ready
is_ready() { curl -fsS --noproxy '*' "http://127.0.0.1:${port[$1]}/health/ready"; }

# The leaf knows the round of each key. The copy of its base lacks the rounds that have confirmed "late" and removed "lifted".
start b "$work/rounds" "${base[@]}"
start a rounds/clean "${truck[@]}"
for key in speed lifted; do call b PUT "maps/limits/$key" 80; done
await shows a maps/limits lifted
call a PUT 'maps/jobs/a%2Fearly?ack=one' '"sent"'
cp -r "$work/rounds" rounds/base
call a PUT 'maps/jobs/a%2Flate?ack=one' '"sent"'
call b DELETE maps/limits/lifted
call b PUT maps/limits/weight 40
await shows a maps/limits weight
stop TERM b
# The leaf stores the last confirmation with this change at the latest.
call a PUT sets/seen/unsent
cp -r rounds/clean rounds/killed
stop TERM a

# A leaf with an unsent write and an unsent removal starts without its rights, and keeps its restricted store aside.
cp -r "$work/rounds" aside/base
cp -r rounds/clean aside/clean
start a aside/clean "${truck[@]}"
call a DELETE maps/jobs/a%2Fearly
stop TERM a
start a aside/clean --leaf --swarm fleet
call a PUT maps/jobs/a%2Freplica '"Größe ✓"'
cp -r aside/clean aside/killed
stop TERM a

# A base has lost its disk, and waits for its backup. With clocks in 2090, the day of that wait does not pass while the files age.
start_in_2090 b "$work/lost" "${base[@]}"
start_in_2090 a awaiting/truck "${truck[@]}"
call b PUT maps/limits/speed 80
await shows a maps/limits speed
call a PUT 'maps/jobs/a%2Fbefore?ack=one' '"sent"'
java -jar "$jar" backup awaiting/backup --url "http://127.0.0.1:${port[b]}"
stop KILL b
start_in_2090 b awaiting/clean "${base[@]}"
await shows b node history-awaited
await call a PUT 'maps/jobs/a%2Fmeanwhile?ack=one' '"sent"'
# Nothing shows when the base has added the leaf's history to its note.
sleep 5
stop TERM a
cp -r awaiting/clean awaiting/killed
stop TERM b

# Nodes with --join-only and without voters remember whether they had partners when they were last ready.
start a ready/single --swarm production
await is_ready a
stop TERM a
start a ready/single --swarm production --join-only
await is_ready a
stop TERM a
start c "$work/founder" --swarm production
for node in a b; do start "$node" "ready/$node" --swarm production --join-only; done
for node in a b; do await is_ready "$node"; done
call a PUT 'maps/prices/ACME?ack=all' 1250
stop KILL a
stop TERM b c

mkdir register
# The certificates are a year old, so that they are also valid where the clock is behind. Their keys protect nothing.
certs() {
  LD_PRELOAD=${faketime[0]} FAKETIME=-365d FAKETIME_DONT_FAKE_MONOTONIC=1 FAKETIME_FORCE_MONOTONIC_FIX=0 \
    java -jar "$jar" certs "$@"
}
{
  certs b@127.0.0.1 --also-host depot.example.com --days 3600
  certs a@127.0.0.1 c@127.0.0.1 --days 30
  certs --keep-key a@127.0.0.1 c@127.0.0.1 --days 3600
  certs --revoke c@127.0.0.1
} >>"$work/log" 2>&1
java -jar "$jar" certs --list >register/certs.txt
sed -i "s|$(pwd -P)/|/srv/starling/|" certs/*.conf

printf '%s\n' 'b@* all' 'a@127.0.0.1 restricted tag:firmware' >"$work/rights"
# start_with_tls NODE DIRECTORY OPTION...
start_with_tls() {
  start "$@" --swarm fleet --rights-file "$work/rights" \
    --tls-cert "certs/$1@127.0.0.1.pem" --tls-key "certs/$1@127.0.0.1-key.pem" --tls-ca certs/ca.pem
}
start_with_tls b register/clean --register vehicles
start_with_tls a "$work/registered" --leaf --tag 'firmware=Größe ✓'
await shows b maps/vehicles firmware
stop KILL b a
cp -r register/clean register/killed
start_with_tls b register/clean --register vehicles
record b register/expected.json maps/vehicles
java -jar "$jar" leaves --json --url "http://127.0.0.1:${port[b]}" >register/leaves.json
stop TERM b

# The leader a proposes a value for "open" while the others are suspended, and ends. They store the proposal, and are killed
# before they elect a successor. One entry is owned by a lease that lasts while the files age.
mkdir proposals
cat >"$work/Leader.java" <<'JAVA'
import dev.starling.swarm.*;
import java.nio.file.*;
import java.time.Duration;
import java.util.concurrent.*;

class Leader {
  public static void main(String[] arguments) throws Exception {
    Swarm swarm = Swarm.builder().name("a@127.0.0.1").cookie("compat").dataDirectory(Path.of("proposals/a"))
        .quorum(dev.starling.core.api.Quorum.majorityOf(3)).start();
    var followers = new java.util.Scanner(System.in).nextLine();
    swarm.map("tokens", String.class, String.class).update("open", Duration.ofMinutes(1), old -> {
      try {
        int status = new ProcessBuilder("sh", "-c", "kill -STOP " + followers).start().waitFor();
        CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS).execute(() -> Runtime.getRuntime().halt(status));
        return "proposed";
      } catch (Exception e) {
        throw new IllegalStateException(e);
      }
    });
  }
}
JAVA
mkfifo "$work/followers"
in_2090 exec java -XX:TieredStopAtLevel=1 -cp "$jar" "$work/Leader.java" <>"$work/followers" 2>>"$work/log" &
pid[a]=$!
await test -f proposals/a/log-1
for node in b c; do start_in_2090 "$node" "proposals/$node" --voters 3; done
for node in b c; do await shows "$node" voters '\("present".*\)\{3\}'; done
await shows b topology '"commander":"a@'
for key in kept open; do await call b PUT "maps/tokens/$key" '"applied"' 'If-None-Match: *'; done
lease=$(call b POST 'locks/session?ttlMs=604800000' | sed 's/.*"lease":"\([^"]*\)".*/\1/')
call b PUT "maps/services/web?ownedBy=$lease" '"Größe ✓"'
await shows c maps/services web
java -jar "$jar" backup proposals/backup --url "http://127.0.0.1:${port[b]}"
echo "${pid[b]} ${pid[c]}" >"$work/followers"
wait "${pid[a]}"
kill -CONT "${pid[b]}" "${pid[c]}"
await grep -rq proposed proposals/b proposals/c
stop KILL b c
find . \( -name lock -o -name reserve \) -delete
