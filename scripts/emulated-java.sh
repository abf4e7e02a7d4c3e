#!/usr/bin/env bash
# Prints a command that runs the JVM of another platform. Installs it first, unless an earlier call has done so.
set -euo pipefail

# shellcheck source=scripts/toolchain.sh
. "$(dirname "$0")/toolchain.sh"
# shellcheck source=scripts/debian.sh
. "$(dirname "$0")/debian.sh"

usage="usage: scripts/emulated-java.sh arm64 | windows
  arm64    the JVM of Debian 13 under QEMU
  windows  conda-forge's JVM under Debian's Wine; needs micromamba and an x86-64 machine
The files are kept in \${XDG_CACHE_HOME:-~/.cache}/starling/platforms."

case "$#:${1:-}" in
  1:arm64 | 1:windows) platform=$1 ;;
  1:--help) printf '%s\n' "$usage"; exit 0 ;;
  *) say "$usage"; exit 2 ;;
esac

fail() { say "$1"; exit 1; }

# apt_for ARCHITECTURE ARGUMENT...: apt-get for an empty system, which leaves the packages of this machine alone.
apt_for() {
  mkdir -p "apt/$1/partial" apt/archives/partial
  touch apt/status
  apt-get -qq -o "APT::Architecture=$1" -o "APT::Architectures=$1" -o "Dir::Cache=$home/apt" \
    -o "Dir::State::Lists=$home/apt/$1" -o "Dir::State::status=$home/apt/status" "${@:2}"
}

install_arm64() {
  local native package link mirror trixie
  native=$(dpkg --print-architecture)
  mirror=$(debian_mirror)
  [ -n "$mirror" ] || fail "apt knows no mirror of Debian"
  # Debian 12 has no JDK 25.
  echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror trixie main" >trixie.list
  trixie=(-o "Dir::Etc::SourceList=$home/trixie.list" -o Dir::Etc::SourceParts=-)
  apt_for arm64 "${trixie[@]}" update
  apt_for arm64 "${trixie[@]}" install --download-only --no-install-recommends openjdk-25-jre-headless
  for package in apt/archives/*.deb; do
    dpkg-deb --extract "$package" root
  done
  find root -type l -lname '/*' | while IFS= read -r link; do
    ln -sfn "$home/root$(readlink "$link")" "$link"
  done
  [ -e root/lib ] || ln -s usr/lib root/lib

  # Installed, QEMU would register with the kernel for all foreign programs. Since Debian 13, its files are in qemu-user.
  apt_for "$native" update
  apt_for "$native" download qemu-user qemu-user-static
  for package in qemu-user*.deb; do
    dpkg-deb --fsys-tarfile "$package" | tar -x --wildcards './usr/bin/qemu-aarch64*'
  done
  rm -rf apt trixie.list qemu-user*.deb
  # QEMU's default processor signs pointers, which is slow to emulate.
  cat >java <<'END'
#!/bin/sh
home=$(dirname "$0")
exec "$home/usr/bin/qemu-aarch64-static" -cpu cortex-a72 -L "$home/root" "$home/root/usr/lib/jvm/java-25-openjdk-arm64/bin/java" "$@"
END
}

install_windows() {
  micromamba create --yes --quiet --prefix "$home/jdk" --override-channels --channel conda-forge --platform win-64 openjdk=25
  # Without the overrides, Wine offers to download .NET and a browser, and adds entries to the user's menu.
  cat >wine <<'END'
#!/bin/sh
export WINEPREFIX="$(dirname "$0")/prefix" WINEDEBUG=-all WINEDLLOVERRIDES='mscoree,mshtml,winemenubuilder.exe=' LC_ALL=C.UTF-8
unset DISPLAY WAYLAND_DISPLAY
exec /usr/lib/wine/wine64 "$@"
END
  chmod +x wine
  "$home/wine" winecfg -v win10
  WINEPREFIX=$home/prefix wineserver --wait
  cat >java <<'END'
#!/bin/sh
home=$(dirname "$0")
exec "$home/wine" "$home/jdk/Library/lib/jvm/bin/java.exe" "$@"
END
}

home=$(realpath -m "${XDG_CACHE_HOME:-$HOME/.cache}/starling/platforms/$platform-25")
on_debian || fail "the emulators are taken from Debian's packages, and this system is not Debian"
if [ "$platform" = windows ]; then
  [ "$(uname -m)" = x86_64 ] || fail "Wine can run the JVM for Windows only on x86-64, not on $(uname -m)"
  [ -x "$home/java" ] || command -v micromamba >/dev/null ||
    fail "micromamba is missing, which installs the JVM for Windows from conda-forge"
  { [ -x /usr/lib/wine/wine64 ] && command -v wineserver >/dev/null; } || install_packages wine wine64
fi

mkdir -p "${home%/*}"
# Only one process installs; others wait for it.
exec 9>"$home.lock"
flock 9
if [ ! -x "$home/java" ]; then
  say "installing the JVM for $platform into $home"
  rm -rf "$home"
  mkdir "$home"
  cd "$home"
  "install_$platform" >&2 9>&-
  chmod +x java
fi
printf '%s\n' "$home/java"
