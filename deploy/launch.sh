# shellcheck shell=bash
# Sourced by ./starling, and by the program "starling" of the packages.

# launch JAVA JAR ARCHIVE ARGUMENT...: replaces this shell by the command line. ARCHIVE is what class-archive.sh wrote; it
# may be missing. JAVA_OPTS holds further JVM options, separated by blanks or line breaks.
launch() {
  local java=$1 jar=$2 archive=$3 flags options caller=()
  shift 3
  # The command that runs under a lock gets the locale and the folder of the caller.
  if [ "${1:-}" = lock ]; then
    caller=("-Dstarling.caller.locale=${LC_ALL+LC_ALL=$LC_ALL}")
    [ . -ef "$PWD" ] || [ -n "$(env pwd -P 2>/dev/null)" ] ||
      { echo "starling lock: the current folder was deleted, so the command cannot run in it" >&2; exit 1; }
  fi
  # The JVM uses the character set of the locale for its arguments and output. That is ASCII if no locale is set, or if it
  # is not installed, which happens after ssh and in services and containers.
  [ "$(locale charmap 2>/dev/null || true)" = UTF-8 ] || { export LC_ALL=C.UTF-8; } 2>/dev/null

  # A JVM does not start in a folder that was deleted.
  [ "${1:-}" = lock ] || [ . -ef "$PWD" ] || cd "$PWD" 2>/dev/null || cd /

  case "${1:-}" in
    node | sim)
      flags=("@${BASH_SOURCE[0]%/*}/node.jvmopts")
      # The JVM reads the variables in this order, and the last option counts.
      options="${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} ${JAVA_OPTS:-} ${_JAVA_OPTIONS:-}"
      # Without the quick compiler, the classes that this file leaves to it would be interpreted.
      [[ ${options##*-XX:+TieredCompilation} == *-XX:-TieredCompilation* ]] ||
        flags+=("@${BASH_SOURCE[0]%/*}/handshakes.jvmopts")
      ;;
    # Short commands do not profit from the optimizing compiler.
    *) flags=(-XX:MaxDirectMemorySize=256m -XX:+ExitOnOutOfMemoryError -XX:+UseSerialGC -XX:TieredStopAtLevel=1) ;;
  esac
  # The JIT compilers allocate blocks of 32 kB. With this setting, glibc returns freed blocks to the system; otherwise a
  # node grows by 10 to 15 MB over time. -XX:TrimNativeHeapInterval helps as much, but early updates of JDK 17 lack it.
  [ "${1:-}" != node ] || export MALLOC_MMAP_THRESHOLD_=${MALLOC_MMAP_THRESHOLD_:-30000}
  # A warning of the JVM on standard output would become part of a streamed backup.
  [ "${1:-}" != backup ] || flags+=(-Xlog:disable -Xlog:all=warning:stderr)
  if [ -s "$archive" ]; then
    # Hides the messages of a JVM that cannot use the archive, for example with another garbage collector.
    flags+=("-XX:SharedArchiveFile=$archive" -Xlog:disable "-Xlog:all=error,cds*=off:stderr")
  fi
  # A JVM does not start with two garbage collectors selected.
  [[ ${JAVA_OPTS:-} != *-XX:+Use*GC* ]] || flags+=(-XX:-UseParallelGC -XX:-UseSerialGC)
  read -rd '' -a options <<<"${JAVA_OPTS:-}" || true
  # The demo starts its nodes with the same options.
  exec "$java" "${flags[@]}" ${options[@]+"${options[@]}"} "-Dstarling.jvm.flags=$(printf '%s\n' "${flags[@]}")" \
    ${caller[@]+"${caller[@]}"} -jar "$jar" "$@"
}
