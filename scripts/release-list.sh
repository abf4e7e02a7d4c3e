# shellcheck shell=bash disable=SC2154 # The caller sets root.
# Sourced by the scripts that need releases. tests/compat/releases.txt lists their commits, oldest first.

release_names="a RELEASE is last, its number in tests/compat/releases.txt, or eight or more digits of its commit"

# release_commit RELEASE: prints its commit, or says which names there are and fails.
release_commit() {
  awk -v name="$1" '
    !NF || name == "" { next }
    name == ++n "" || name == "last" || (length(name) >= 8 && index($1, name) == 1) { commit = $1 }
    END { if (commit == "") exit 1; print commit }' "$root/tests/compat/releases.txt" || { say "$release_names"; return 1; }
}
