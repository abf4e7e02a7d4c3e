# shellcheck shell=bash
# Sourced by ./starling, and by the program "starling" of the packages.

# keep_output_for_data: sets the array "last" to the options that move the JVM's own output to standard error. No option
# redirects a log, so each log of the user's that names no other place is asked for again there.
keep_output_for_data() {
  local name words word log='^-Xlog(:([^:]*)(:(stdout|#0)?(:.*)?)?)?$' moved=(-Xlog:all=off:stdout -XX:-PrintGC -XX:-PrintGCDetails)
  # No later option turns off -verbose:gc, so it becomes one with the same meaning.
  for name in JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS JAVA_OPTS _JAVA_OPTIONS; do
    [[ ${!name:-} != *-verbose:gc* ]] || printf -v "$name" %s "${!name//-verbose:gc/-XX:+PrintGC}"
  done
  read -rd '' -a words <<<"${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} ${JAVA_OPTS:-} ${_JAVA_OPTIONS:-}" || true
  for word in ${words[@]+"${words[@]}"}; do
    case $word in
      -Xlog:disable | -Xlog:async* | -Xlog:help) continue ;;
      -XX:+PrintGC) word=-Xlog:gc ;;
      -XX:+PrintGCDetails) word='-Xlog:gc*' ;;
      -verbose | -verbose:class) word=-Xlog:class+load,class+unload ;;
    esac
    [[ ! $word =~ $log ]] || moved+=("-Xlog:${BASH_REMATCH[2]}:stderr${BASH_REMATCH[5]}")
  done
  last=(-XX:+DisplayVMOutputToStderr "${moved[@]}")
  # The JVM reads this variable after its command line.
  case ${_JAVA_OPTIONS:-} in *-Xlog* | *-verbose* | *PrintGC*) _JAVA_OPTIONS+=" ${moved[*]}" ;; esac
  # It reads these before, and warns of this old option at once.
  case "${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-}" in
    *-Xloggc:*) export JAVA_TOOL_OPTIONS="-Xlog:all=off:stdout ${JAVA_TOOL_OPTIONS:-}" ;;
  esac
}

# launch JAVA JAR ARCHIVE ARGUMENT...: replaces this shell by the command line. ARCHIVE is what class-archive.sh wrote; it
# may be missing. JAVA_OPTS holds further JVM options, separated by blanks or line breaks.
launch() {
  local java=$1 jar=$2 archive=$3 file flags options caller=() last=()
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
  # node grows by 10 to 15 MB over time.
  [ "${1:-}" != node ] || export MALLOC_MMAP_THRESHOLD_=${MALLOC_MMAP_THRESHOLD_:-30000}
  # A line of the JVM on standard output would become part of a backup, or of what a script reads.
  if [ "${1:-}" != node ]; then
    # At the level "warning", the flight recorder announces its start on standard output.
    flags+=(-Xlog:all=off:stdout "-Xlog:all=warning,jfr+startup=error:stderr")
    keep_output_for_data
  fi
  # JDK 25.0.3 does not notice a changed jar, and would run the old classes from the archive.
  for file in "$jar" "${jar%/*}"/lib/*.jar; do
    [ ! "$file" -nt "$archive" ] || archive=
  done
  if [ -s "$archive" ]; then
    # Not -XX:AOTCache, with which that JDK also loads machine code that crashes on an older processor.
    # -Xlog hides the messages of a JVM that cannot use the archive, for example with another garbage collector.
    flags+=("-XX:SharedArchiveFile=$archive" -Xlog:disable "-Xlog:all=error,cds*=off:stderr")
  fi
  # A JVM does not start with two garbage collectors selected.
  [[ ${JAVA_OPTS:-} != *-XX:+Use*GC* ]] || flags+=(-XX:-UseParallelGC -XX:-UseSerialGC)
  read -rd '' -a options <<<"${JAVA_OPTS:-}" || true
  # The demo starts its nodes with the same options.
  exec "$java" "${flags[@]}" ${options[@]+"${options[@]}"} ${last[@]+"${last[@]}"} \
    "-Dstarling.jvm.flags=$(printf '%s\n' "${flags[@]}")" ${caller[@]+"${caller[@]}"} -jar "$jar" "$@"
}
