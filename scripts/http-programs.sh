#!/usr/bin/env bash
# Unpacks Debian's nginx, HAProxy and Prometheus for the tests, and prints the folder of their commands.
# They are not installed, because their packages would start and enable services.
set -euo pipefail

home=${XDG_CACHE_HOME:-$HOME/.cache}/starling/http
if [ ! -d "$home/bin" ]; then
  apt-cache show haproxy >/dev/null 2>&1 || apt-get update -qq >&2
  mkdir -p "$home"
  work=$(mktemp -d "$home/unpacking.XXXXXX")
  trap 'rm -rf "$work"' EXIT
  mkdir "$work/bin" "$work/root"
  cd "$work"
  # The libraries that this machine lacks, and promtool, which is a package of its own since Debian 13.
  more=$(LC_ALL=C apt-get install --simulate --no-install-recommends nginx-light haproxy prometheus |
    awk '$1 == "Inst" && $2 ~ /^(lib|promtool)/ && $2 !~ /^lib(js|nginx)/ { print $2 }')
  # shellcheck disable=SC2086 # One package in each word.
  apt-get download -qq nginx haproxy prometheus $more >&2
  for package in ./*.deb; do
    dpkg-deb --extract "$package" root
  done
  for path in sbin/nginx sbin/haproxy bin/prometheus bin/promtool; do
    printf '#!/bin/sh\nLD_LIBRARY_PATH=%q exec %q "$@"\n' \
      "$home/root/usr/lib/$(uname -m)-linux-gnu" "$home/root/usr/$path" >"bin/${path#*/}"
  done
  chmod +x bin/*
  rm -rf "${home:?}/root"
  mv root bin "$home"
fi
echo "$home/bin"
