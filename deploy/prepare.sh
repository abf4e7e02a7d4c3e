# shellcheck shell=bash
# Sourced by ./starling, and by the program "starling" of the packages: what a first start prepares.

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
