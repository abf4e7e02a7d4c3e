#!/usr/bin/env bash
# Prints a folder with kube-apiserver, etcd and kubectl, for the test of leases against a real Kubernetes API. Installs
# them from conda-forge, unless the PATH has all three in one folder. Later calls reuse the installation.
set -euo pipefail

say() { printf '%s\n' "$*" >&2; }

usage="usage: scripts/kube-apiserver.sh [--dir DIR]
  --dir  where to install; default: \${XDG_CACHE_HOME:-~/.cache}/starling/kubernetes"

packages=(kubernetes-server=1.34 kubernetes-client=1.34 etcd)

dir=${XDG_CACHE_HOME:-$HOME/.cache}/starling/kubernetes
case "$#:${1:-}" in
  0:) ;;
  2:--dir) dir=$(realpath -m "$2") ;;
  1:--help) printf '%s\n' "$usage"; exit 0 ;;
  *) say "$usage"; exit 2 ;;
esac

has_programs() { [ -x "$1/kube-apiserver" ] && [ -x "$1/etcd" ] && [ -x "$1/kubectl" ]; }

if found=$(command -v kube-apiserver) && has_programs "${found%/*}"; then
  printf '%s\n' "${found%/*}"
  exit 0
fi

mkdir -p "$dir"
# Only one process installs; others wait for it.
exec 9>"$dir/lock"
flock 9
if [ "$(cat "$dir/made-of" 2>/dev/null)" != "${packages[*]}" ] || ! has_programs "$dir/env/bin"; then
  if ! command -v micromamba >/dev/null; then
    say "micromamba is missing, which installs kube-apiserver, etcd and kubectl from conda-forge"
    exit 1
  fi
  say "installing ${packages[*]} from conda-forge into $dir/env"
  rm -rf "$dir/made-of" "$dir/env"
  if ! micromamba create --yes --quiet --prefix "$dir/env" --override-channels --channel conda-forge "${packages[@]}" >&2; then
    say "micromamba could not install ${packages[*]} from conda-forge"
    exit 1
  fi
  printf '%s\n' "${packages[*]}" >"$dir/made-of"
fi
printf '%s\n' "$dir/env/bin"
