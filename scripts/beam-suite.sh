#!/usr/bin/env bash
# Installs Erlang and Elixir of another Debian suite into a folder, with debootstrap, and prints the folder with the
# commands. Put that folder first on the PATH to use them. Later calls reuse the installation. See usage below.
set -euo pipefail

root=$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/.." && pwd)
. "$root/scripts/toolchain.sh"
. "$root/scripts/debian.sh"

usage="usage: scripts/beam-suite.sh [--suite trixie|sid] [--dir DIR] [--mirror URL]
  --suite   the Debian suite: trixie (OTP 27, the default) or sid (OTP 29)
  --dir     where to install it; default: \${XDG_CACHE_HOME:-~/.cache}/starling/beam/SUITE
  --mirror  where to download from; default: the Debian mirror that apt uses on this machine"

# The tests need crypto for the gossip secret, and elixir, which depends on the other applications. Mix fetches with git.
packages=(erlang-base erlang-crypto elixir git)

suite=trixie
dir=
mirror=
while [ $# -gt 0 ]; do
  case "$1" in
    --suite | --dir | --mirror)
      [ -n "${2:-}" ] || { say "$1 requires a value"; say "$usage"; exit 2; }
      printf -v "${1#--}" %s "$2"
      shift 2
      ;;
    --help) printf '%s\n' "$usage"; exit 0 ;;
    *) say "unknown option: $1"; say "$usage"; exit 2 ;;
  esac
done
case "$suite" in
  trixie | sid) ;;
  *) say "--suite $suite: accepted are trixie and sid"; exit 2 ;;
esac
dir=${dir:-${XDG_CACHE_HOME:-$HOME/.cache}/starling/beam/$suite}
mkdir -p "$(dirname "$dir")"
dir=$(cd "$(dirname "$dir")" && pwd)/$(basename "$dir")
made_of=$dir/.made-of
commands=$dir.bin

is_made() { [ "$(cat "$made_of" 2>/dev/null)" = "$suite ${packages[*]}" ]; }

# Each step uses exec, so that the process that a test starts and kills is the BEAM itself. Tests use files in /tmp and
# in this checkout, which are mounted in a namespace of their own that ends with the process.
write_commands() {
  local command
  mkdir -p "$commands"
  for command in erl elixir iex mix epmd; do
    cat >"$commands/$command.new" <<COMMAND
#!/bin/sh
exec unshare --mount sh -c 'mount --bind /tmp "\$0/tmp" && mkdir -p "\$0\$1" && mount --bind "\$1" "\$0\$1" &&
  shift && exec chroot "\$0" "\$@"' \\
  "$dir" "$root" sh -c 'cd "\$0" 2>/dev/null; exec "\$@"' "\$PWD" /usr/bin/$command "\$@"
COMMAND
    chmod 755 "$commands/$command.new"
    mv "$commands/$command.new" "$commands/$command"
  done
}

make() {
  local new=$dir.new
  say "installing ${packages[*]} of Debian $suite from $mirror into $dir; this takes a few minutes"
  rm -rf --one-file-system "$new"
  install_debian "$suite" "$new" "$mirror" "${packages[@]}" || exit 1
  # Needed to resolve short node names.
  cp /etc/hosts "$new/etc/hosts"
  printf '%s\n' "$suite ${packages[*]}" >"$new/.made-of"
  rm -rf --one-file-system "$dir"
  mv "$new" "$dir"
}

release() {
  "$commands/erl" -noshell -eval 'io:put_chars(erlang:system_info(otp_release)), halt().' </dev/null
}

if [ "$(id -u)" -ne 0 ]; then
  say "only root can install and use Debian $suite in a folder (debootstrap, chroot)"
  exit 1
fi
if ! on_debian; then
  say "there is no apt here; this needs debootstrap from Debian or Ubuntu"
  exit 1
fi
# Only one process installs; others wait for it.
exec 9>"$dir.lock"
flock 9
if ! is_made; then
  mirror=${mirror:-$(debian_mirror)}
  if [ -z "$mirror" ]; then
    say "apt uses no Debian mirror on this machine; select one with --mirror"
    exit 1
  fi
  make
fi
write_commands
exec 9>&-
if ! otp=$(release); then
  say "erl in $dir does not run; remove that folder to install it again"
  exit 1
fi
say "Erlang/OTP $otp of Debian $suite is in $dir"
printf '%s\n' "$commands"
