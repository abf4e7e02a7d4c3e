#!/usr/bin/env bash
# Checks voters.pml with Spin: it must hold with all rules, and fail without any one of them.
set -euo pipefail

here=$(CDPATH='' cd -P "$(dirname "${BASH_SOURCE[0]}")" && pwd)
# shellcheck source=scripts/toolchain.sh
. "$here/../../../../scripts/toolchain.sh"

usage="usage: docs/internals/protocols/model/check.sh [--long | --without RULE]
  --long          also searches within larger bounds
  --without RULE  prints a shortest counterexample of the model without that rule"

# Bounds: nodes, first voters (0: the nodes found the set), terms, changes of the voters.
three="3 3 3 3"
founding="3 0 2 2"
bounds=("$three" "$founding" "4 3 2 1")
long_bounds=("3 3 4 4" "3 0 3 3" "4 3 2 3" "4 3 3 2" "4 4 3 1" "4 0 2 2" "5 5 2 1")

numbered_rules() { awk '/^#define RULE\(/ { exit } /^#define/ { print $2, $3 }' "$here/voters.pml"; }
number() { numbered_rules | awk -v rule="$1" '$1 == rule { print $2 }'; }

rules=()
while read -r rule _; do rules+=("$rule"); done < <(numbered_rules)

traced=
flags=(-O1)
hash_bits=21
case "$#:${1:-}" in
  0:) ;;
  1:--long) bounds+=("${long_bounds[@]}"); flags=(-O2); hash_bits=26 ;;
  2:--without)
    traced=$2
    flags+=(-DREACH)
    [ -n "$(number "$traced")" ] || { say "there is no rule '$traced'; accepted: ${rules[*]}"; exit 2; }
    ;;
  1:--help) printf '%s\n' "$usage"; exit 0 ;;
  *) say "$usage"; exit 2 ;;
esac

missing=()
command -v spin >/dev/null || missing+=(spin)
command -v gcc >/dev/null || missing+=(gcc libc6-dev)
[ ${#missing[@]} -eq 0 ] || install_packages "${missing[@]}" || exit 77

work=$here/../../../../target/model-$$
mkdir -p "$work"
trap 'rm -rf "$work"' EXIT
cd "$work"
cp "$here/voters.pml" .
spin -a voters.pml
gcc "${flags[@]}" -w -DSAFETY -DNOREDUCE -DNOFAIR -DMEMLIM=8192 -o pan pan.c

# search RULE_NUMBER BOUNDS OPTION...: writes the report of the verifier to the file "report".
search() {
  local nodes seats terms changes
  read -r nodes seats terms changes <<<"$2"
  WITHOUT=$1 NODES=$nodes SEATS=$seats TERMS=$terms CHANGES=$changes ./pan -E -n "-w$hash_bits" "${@:3}" >report 2>&1 || true
}

bounds_without() { if [ "$1" = OTHER_VOTERS ]; then echo "$founding"; else echo "$three"; fi; }

# Prints the property that the last search has found violated, or fails.
violation() {
  if grep -q 'assertion violated.*commands' report; then
    echo "two commanders"
  elif grep -q 'assertion violated.*lastWon' report; then
    echo "a token that does not rise"
  else
    return 1
  fi
}

if [ -n "$traced" ]; then
  export TRACES=1
  search "$(number "$traced")" "$(bounds_without "$traced")" -i -m80
  found=$(violation) || { cat report; exit 1; }
  search "$(number "$traced")" "$(bounds_without "$traced")" -S
  grep -E '^ *[0-9] [a-z]' report
  violation || echo "$found"
  exit 0
fi

status=0
for bound in "${bounds[@]}"; do
  read -r nodes seats terms changes <<<"$bound"
  search 0 "$bound"
  name="all rules, $nodes nodes, $seats first voters, $terms terms, $changes changes"
  # A search that has run out of memory or depth reports no error either.
  if grep -q 'errors: 0$' report && ! grep -qE 'not completed|too small|MEMLIM|out of memory' report; then
    echo "$name: holds in $(awk '/states, stored/ { print $1 }' report) states"
  else
    echo "FAILED: $name"
    cat report
    status=1
  fi
done
hash_bits=18
for rule in "${rules[@]}"; do
  search "$(number "$rule")" "$(bounds_without "$rule")"
  if found=$(violation); then
    echo "without $rule: $found"
  else
    echo "FAILED: no counterexample without $rule"
    status=1
  fi
done
exit $status
