# shellcheck shell=bash
# Guards the processes of a command that runs under a lock: all those of its session. It is a process of its own, so it
# also ends them if "starling lock" is killed or suspended.
#
# The first line of the input is "SESSION DEADLINE", and each further one "SIGNAL DEADLINE", where the signal 0 only checks
# for the end. At the last deadline, in hundredths of a second of /proc/uptime, or when the input ends, all are killed.
#
# Exits with 0 if the processes have ended, with 10 if it has killed them, and with 11 if that has failed.

trap '' HUP INT TERM USR1

# Succeeds if the process with this status file runs in the session. Sets "target" to the argument of kill.
is_member() {
  local stat='' state group
  read -rd '' stat <"$1"
  # The name of a process ends with the last parenthesis, and can contain any character.
  stat=${stat##*) }
  state=${stat%% *} stat=${stat#* * }
  group=${stat%% *} stat=${stat#* }
  [ -n "$state" ] && [ "$state" != Z ] || return 1
  target=-$group
  [ "${stat%% *}" != "$session" ] || return 0
  # The command may be about to open its session.
  target=$session
  [ "$1" = "/proc/$session/stat" ]
}

# Signals each process group of the session once. Fails if there is none.
search() {
  local file
  local -A targets=()
  for file in /proc/[0-9]*/stat; do
    if is_member "$file"; then targets[$target]=1 last=$file; fi
  done
  [ ${#targets[@]} -gt 0 ] || return 1
  kill -s "$1" -- "${!targets[@]}" || true
}

# One search can miss a process that is being replaced by its child.
signal() { search "$1" || search "$1"; }

read_next() {
  local now left
  read -r now _ </proc/uptime
  left=$((deadline - 10#${now/./}))
  ((left > 0)) && read -rt "$((left / 100)).$((left / 10 % 10))$((left % 10))" name deadline
}

read -r session deadline || exit 0
last=/proc/$session/stat
while read_next; do
  { [ "$name" = 0 ] && is_member "$last"; } || signal "$name" || exit 0
done
# A search takes time, so the group of the command comes first.
kill -s KILL -- "-$session" || signal KILL || exit 0
for ((attempt = 0; attempt < 100; attempt++)); do
  signal KILL || exit 10
  sleep 0.05
done
exit 11
