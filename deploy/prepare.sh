# shellcheck shell=bash
# Sourced by ./starling, and by the program "starling" of the packages: what a first start prepares. A clone waits for
# its class archive (warm_up). An unpacked package writes it while a node runs (prepare_beside_node).

# lock FOLDER: waits until no other process has locked the folder, or fails after half an hour.
#
# Each process announces itself by a file with its id, and holds the lock if it then sees no other living process. Of
# several that see each other, only the one with the lowest id keeps its file. Files of killed processes have no effect.
lock() {
  local file other rival seconds
  lock_file=$1/.lock-$$
  trap unlock EXIT
  trap 'exit 130' INT
  for ((seconds = 0; seconds < 1800; seconds++)); do
    : >"$lock_file" || return 1
    rival=
    for file in "$1"/.lock-*; do
      other=${file##*-}
      # Only ps finds the processes of other users.
      if [ "$other" != $$ ] && { kill -0 "$other" || ps -p "$other"; } >/dev/null 2>&1; then
        rival=$other
        [ "$other" -gt $$ ] || rm -f "$lock_file"
      fi
    done
    [ -n "$rival" ] || return 0
    [ "$seconds" -gt 0 ] ||
      echo "waiting for process $rival, which prepares Starling; if it does not, delete $1/.lock-$rival" >&2
    sleep 1
  done
  echo "process $rival has not finished within half an hour" >&2
  return 1
}

unlock() {
  rm -f "$lock_file"
  trap - EXIT INT
}

# archive_name JAR FILE: prints a name that changes with the place of the jar and with the content of the file.
archive_name() {
  local sum
  sum=$(printf %s "$1" | cat - "$2" 2>/dev/null | cksum) || true
  echo "starling-${sum%%[!0-9]*}.jsa"
}

# is_warm JAR ARCHIVE: succeeds if the class archive is up to date, or if writing it has failed in this hour.
is_warm() {
  { [ -s "$2" ] && [ ! "$1" -nt "$2" ]; } ||
    { [ -s "$2.failed" ] && [ ! "$1" -nt "$2.failed" ] && [ "$(<"$2.failed")" = "$(date -u +%Y%m%d%H)" ]; }
}

# warm_up SCRIPT JAVA JAR ARCHIVE: writes the class archive with class-archive.sh, if necessary. It halves the start
# time, and is optional. The caller has locked the folder of the archive.
warm_up() {
  local attempt new=$4.new-$$
  ! is_warm "$3" "$4" || return 0
  echo "preparing fast starts" >&2
  for attempt in 1 2 3; do
    rm -rf "$4" "$4".*
    # The subshell keeps the shell's message about a crash of the JVM from the user. The file is renamed last, because
    # a JVM crashes on an incomplete archive.
    if ("$BASH" "$1" "$2" "$3" "$new"; exit $?) >/dev/null 2>&1 </dev/null && mv -f "$new" "$4"; then
      return 0
    fi
  done
  rm -f "$new"
  date -u +%Y%m%d%H >"$4.failed" || true
  echo "that failed $attempt times; nodes start a little slower for now" >&2
}

# find_class_archive FOLDER: sets "archive" to the class archive of the package that was unpacked in FOLDER, and "newest"
# to the newest of the files that it is made from.
find_class_archive() {
  local jar=$1/app/starling-app.jar name file runtime=
  newest=$jar
  for file in "$1"/app/lib/*.jar "$1/runtime/lib/modules"; do
    [ ! "$file" -nt "$newest" ] || newest=$file
  done
  [ ! -r "$1/runtime/release" ] || read -rd '' runtime <"$1/runtime/release" || true
  name=$(archive_name "$jar$runtime" "$jar")
  archive=$1/app/$name
  [ -w "$1/app" ] || is_current "$archive" || archive=${XDG_CACHE_HOME:-${HOME:-$1}/.cache}/starling/$name
  [[ $archive == /* ]] || archive=$PWD/$archive
}

# is_current ARCHIVE: succeeds if it was made from the present files. It carries the time of "newest" and not that of
# the clock, because a vehicle that starts in 1970 would otherwise find it outdated at each start.
is_current() {
  [ -s "$1" ] && [ -r "$1" ] && [ ! "$newest" -nt "$1" ] && [ ! "$newest" -ot "$1" ]
}

is_wanted() { ! is_current "$archive" && [ ! -e "$archive.failed-3" ]; }

# prepare_beside_node FOLDER: starts a helper that writes the class archive while this process, the future node, runs.
#
# A JVM does not reap children that it has not started, so the helper would stay as a zombie. It is therefore started
# by a subshell that ends at once. Process 1 of a container inherits it even so, and therefore gets none.
prepare_beside_node() {
  is_wanted && [ $$ != 1 ] || return 0
  read_process $$ || return 0
  (
    # In a process group of its own, the helper survives a kill of the node's group, and can end the work.
    set -m
    (
      # A reader of the node's pipes, or the next owner of its file locks, must not wait for the helper.
      for file in /dev/fd/*; do
        case ${file##*/} in [012] | *[!0-9]*) ;; *) eval "exec ${file##*/}>&-" ;; esac
      done
      cd / || exit
      # shellcheck disable=SC2016 # The new shell expands them.
      exec "$BASH" -c '. "$1/app/prepare.sh" && accompany_node "$@"' class-archive "$1" "$process" "$archive"
    ) &
  ) </dev/null >/dev/null 2>&1
}

# read_process ID: fails if the process has ended, also if it is a zombie. Sets "ticks" to its processor time in
# hundredths of a second, and "process" to ID-START-BOOT, which differs for a later process with the same id.
read_process() {
  local stat='' boot='' fields
  process=$1- ticks=0
  [ -e /proc/self/stat ] || { kill -0 "$1" 2>/dev/null; return; }
  { read -r stat <"/proc/$1/stat"; read -r boot </proc/sys/kernel/random/boot_id; } 2>/dev/null
  IFS=' ' read -ra fields <<<"${stat##*) }"
  [ "${fields[0]:-Z}" != Z ] || return 1
  process=$1-${fields[19]}-$boot ticks=$((fields[11] + fields[12]))
}

is_running() { read_process "${1%%-*}" && [ "$process" = "$1" ]; }

# accompany_node FOLDER NODE ARCHIVE: the helper. NODE is a "process" of read_process. Each of its waits is a "pause",
# so it ends within a second of the node.
accompany_node() {
  local home=$1 node=$2 folder=${3%/*} name=${3##*/} seconds before=0
  read_process $$
  work=$folder/.preparing-$process
  trap 'stop_work; rm -rf "$work"' EXIT
  trap exit HUP INT TERM
  # The node has started when it takes less than a fifth of a processor. One under load never gets that quiet.
  for ((seconds = 1; seconds <= 20; seconds++)); do
    pause 1
    [ "$seconds" -lt 5 ] || [ $((ticks - before)) -ge 20 ] || break
    before=$ticks
  done
  mkdir -p "$folder" || exit
  while true; do
    until claim_folder; do pause $((2 + RANDOM % 4)); done
    find_class_archive "$home"
    # After an upgrade under a running node, the name differs, and the work belongs to the next start.
    [ "${archive##*/}" = "$name" ] || exit
    archive=$folder/$name
    is_wanted || exit
    remove_outdated
    # Writing takes up to 400 MB of memory and up to 150 MB of disk. The rest is for the node.
    has_memory 512 && has_disk 256 || exit
    write_archive || note_failure
  done
}

# pause SECONDS: ends the helper if the node ends meanwhile.
pause() {
  local left
  for ((left = $1; left > 0; left--)); do
    sleep 1
    is_running "$node" || exit
  done
}

# claim_folder: creates an empty folder "work", unless another helper has one. Removes those that a power cut has left.
claim_folder() {
  local other
  rm -rf "$work"
  mkdir "$work" || exit
  for other in "$folder"/.preparing-*; do
    if ! is_running "${other##*/.preparing-}"; then
      rm -rf "$other"
    elif [ "$other" != "$work" ]; then
      rm -rf "$work"
      return 1
    fi
  done
}

# Removes the class archives of earlier versions. Other installations use the user's cache, too, so there each archive
# has a file that names its installation.
remove_outdated() {
  local file owner
  for file in "$folder"/starling-*.jsa*; do
    [[ $file != "$archive" && $file != "$archive".failed-* ]] || continue
    if [ "$folder" = "$home/app" ]; then
      rm -rf "$file"
    elif [[ $file == *.owner && $file != "$archive.owner" ]]; then
      owner=$(<"$file")
      [[ $owner != "$home" && -d $owner ]] || rm -rf "${file%.owner}"*
    fi
  done
  [ "$folder" = "$home/app" ] || echo "$home" >"$archive.owner"
}

# has_memory MEGABYTES [ROOT]: fails if less is left on the machine, or in a control group around this process.
has_memory() {
  local bytes=$(($1 * 1024 * 1024)) root=${2:-} key value controllers path top
  while read -r key value _; do
    [ "$key" != MemAvailable: ] || [ $((value * 1024)) -ge "$bytes" ] || return 1
  done <"$root/proc/meminfo"
  while IFS=: read -r _ controllers path; do
    case ,$controllers, in
      ,,) top=$root/sys/fs/cgroup ;;
      *,memory,*) top=$root/sys/fs/cgroup/memory ;;
      *) continue ;;
    esac
    while true; do
      group_has_memory "$top$path" "$bytes" || return 1
      [[ $path == /* ]] || break
      path=${path%/*}
    done
  done <"$root/proc/self/cgroup"
  return 0
}

# group_has_memory FOLDER BYTES: for both versions of control groups. Cached files count as free, as the kernel drops them.
group_has_memory() {
  local file limit used=0 cached=0 key value prefix=
  [ -r "$1/memory.stat" ] || return 0
  if [ -r "$1/memory.usage_in_bytes" ]; then
    read -r used <"$1/memory.usage_in_bytes"
    prefix=total_
  elif [ -r "$1/memory.current" ]; then
    read -r used <"$1/memory.current"
  fi
  while read -r key value; do
    case $key in "${prefix}active_file" | "${prefix}inactive_file") cached=$((cached + value)) ;; esac
  done <"$1/memory.stat"
  for file in "$1"/memory.{max,high,limit_in_bytes}; do
    limit=max
    [ ! -r "$file" ] || read -r limit <"$file"
    [ "$limit" = max ] || [ $((limit - $2)) -ge $((used - cached)) ] || return 1
  done
}

# has_disk MEGABYTES: fails if less is left in the folder. The node's writes would fail on a disk that the work fills.
has_disk() {
  df -Pk "$folder" | awk -v least=$(($1 * 1024)) 'NR == 2 && $4 < least { exit 1 }'
}

# Runs class-archive.sh once, in a process group of its own, so that stop_work reaches all of its JVMs.
write_archive() {
  local seconds=0
  touch -r "$newest" "$work/time"
  set -m
  (
    cd "$work" || exit
    # If memory runs out after all, the kernel kills the work and not the node.
    { echo 1000 >/proc/self/oom_score_adj; } 2>/dev/null
    # These are for the node, and may name its debugger's port or its log file.
    unset JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS
    # Without the sync, a power cut can leave an incomplete file under the final name, on which each JVM crashes.
    nice -n 19 "$BASH" "$home/app/class-archive.sh" "$home/runtime/bin/java" "$home/app/starling-app.jar" "$work/new" &&
      touch -r time new && { sync new || sync; } && is_current new && mv -f new "$archive"
  ) >>"$work/log" 2>&1 &
  worker=$!
  set +m
  while kill -0 "$worker"; do
    if ! has_memory 64 || [ $((++seconds)) -gt 3600 ]; then
      echo "stopped after $seconds s, because memory ran short or an hour had passed" >>"$work/log"
      break
    fi
    pause 1
  done
  stop_work
  is_current "$archive" && rm -f "$archive".failed-*
}

stop_work() {
  # A signal can arrive before "worker" is set.
  for worker in ${worker:-$(jobs -p)}; do
    kill -KILL -- "-$worker"
    wait "$worker"
  done
  worker=
}

# Keeps the output of the attempt as ARCHIVE.failed-1 to -3. Renaming also works on a full disk.
note_failure() {
  local count=1
  # A shutdown may kill the work before the node. That is no failure, so it counts only if the node runs on.
  pause 3
  while [ -e "$archive.failed-$count" ]; do count=$((count + 1)); done
  mv -f "$work/log" "$archive.failed-$count" || exit
}
