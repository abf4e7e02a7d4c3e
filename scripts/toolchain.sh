# shellcheck shell=bash
# Sourced by ./starling and ./test: finds JDK 25 and Maven 3.10, or later ones, and installs Debian's packages.

say() { printf '%s\n' "$*" >&2; }

on_debian() { [ -r /etc/debian_version ] && command -v apt-get >/dev/null 2>&1; }

can_install() { on_debian && [ "$(id -u)" -eq 0 ]; }

# Git Bash reports either name.
on_windows() { [[ $OSTYPE == msys* || $OSTYPE == cygwin* ]]; }

apt_updated=no

# install_packages PACKAGE...: installs Debian packages as root, or says how and fails.
install_packages() {
  if ! on_debian; then
    say "missing: $*. These are Debian's names; install the same with the package manager of your system"
    return 1
  elif ! can_install; then
    say "missing: $*. To install:  sudo apt-get install -y --no-install-recommends $*"
    return 1
  fi
  say "installing: $*"
  if [ "$apt_updated" = no ]; then
    apt-get update -qq >&2 || return 1
    apt_updated=yes
  fi
  DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "$@" >&2 </dev/null
}

java_major() {
  local java=${JAVA_HOME:+$JAVA_HOME/bin/}java
  command -v "$java" >/dev/null 2>&1 || { echo 0; return; }
  "$java" -version 2>&1 | sed -n 's/.*version "\([0-9]*\).*/\1/p'
}

has_compiler() { command -v "${JAVA_HOME:+$JAVA_HOME/bin/}javac" >/dev/null 2>&1; }

need_java() {
  local major
  major=$(java_major)
  if [ "${major:-0}" -ge 25 ] && has_compiler; then
    return 0
  fi
  if [ -z "$major" ]; then
    say "Java does not start:"
    "${JAVA_HOME:+$JAVA_HOME/bin/}java" -version >&2
    # macOS has a command java even without a JDK.
    [[ $OSTYPE == darwin* ]] || return 1
  fi
  if [ -n "${JAVA_HOME:-}" ]; then
    say "JAVA_HOME=$JAVA_HOME is not a JDK of version 25 or later"
  else
    say "missing: a JDK of version 25 or later. Put it on the PATH, or set JAVA_HOME"
  fi
  if on_windows; then
    say "To install one:  winget install EclipseAdoptium.Temurin.25.JDK"
  elif [[ $OSTYPE == darwin* ]]; then
    say "To install one:  brew install --cask temurin@25"
  else
    say "To install one, see https://adoptium.net/installation/linux. Debian has openjdk-25-jdk-headless from Debian 13 on"
  fi
  return 1
}

has_maven() {
  [[ $(mvn -v 2>/dev/null </dev/null) =~ Apache\ Maven\ ([0-9]+)\.([0-9]+) ]] && ((BASH_REMATCH[1] * 100 + BASH_REMATCH[2] >= 310))
}

# Makes the command mvn work, with the wrapper in place of a Maven that is missing or too old. The wrapper needs unzip, because
# it knows only the checksum of Maven's ZIP file.
need_maven() {
  # The serial collector builds fastest. It cannot stand in .mvn/jvm.config, because Java does not start if the user names another.
  [[ "${MAVEN_OPTS:-} ${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} ${_JAVA_OPTIONS:-} $(cat ~/.mavenrc /etc/mavenrc 2>/dev/null)" == *Use*GC* ]] ||
    export MAVEN_OPTS="-XX:+UseSerialGC ${MAVEN_OPTS:-}"
  ! has_maven || return 0
  command -v unzip >/dev/null 2>&1 || install_packages unzip || return 1
  PATH=$(cd "${BASH_SOURCE[0]%/*}/maven" && pwd):$PATH
}

need_node() {
  [[ $(node --version 2>/dev/null) =~ ^v([0-9]+) ]] && ((BASH_REMATCH[1] >= 26)) && command -v npm >/dev/null && return
  say "missing: Node.js 26 or later, with npm. To install it, see https://nodejs.org/en/download"
  return 1
}

# filtered_mvn LOG FILTER OPTION...: runs Maven, and passes its output through a filter that keeps the lines with ERROR.
# The cause of a failure may lack that word, as when Java does not start or a warning counts as an error. So a failure also shows the
# last of the other messages.
filtered_mvn() {
  local code
  mvn -B "${@:3}" 2>&1 </dev/null | tee "$1" | "$2"
  code=${PIPESTATUS[0]}
  if [ "$code" -ne 0 ]; then
    grep -vE '^\[INFO\]|ERROR|^[[:space:]]+at |^$' "$1" | tail -n 20 >&2
    say "the build failed with exit code $code; its whole output is in $1"
  fi
  return "$code"
}

# Succeeds if Erlang and the named OTP application are installed. Its folder alone may hold only sources, as from Debian's erlang-src.
has_erlang_application() {
  erl -noshell -eval "Folder = code:lib_dir($1),
    halt(case is_list(Folder) andalso filelib:wildcard(\"ebin/*.beam\", Folder) of [_ | _] -> 0; _ -> 1 end)" >/dev/null 2>&1
}
