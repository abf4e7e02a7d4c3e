# shellcheck shell=bash disable=SC2154 # The caller sets root.
# Sourced by the scripts that need releases. tests/compat/releases.txt lists their commits, oldest first.

release_names="a RELEASE is last, its number in tests/compat/releases.txt (2 or second), or eight or more digits of its commit"

# release_numbers FROM: prints the numbers of that release and of all later ones, the newest first.
release_numbers() { awk -v from="$1" 'NF { n++ } END { for (; n >= from; n--) print n }' "$root/tests/compat/releases.txt"; }

# release_commit RELEASE: prints its commit, or says which names there are and fails.
release_commit() {
  awk -v name="$1" '
    BEGIN { split("first second third fourth fifth sixth seventh eighth ninth tenth", words) }
    !NF || name == "" { next }
    name == ++n "" || name == words[n] || name == "last" || (length(name) >= 8 && index($1, name) == 1) { commit = $1 }
    END { if (commit == "") exit 1; print commit }' "$root/tests/compat/releases.txt" || { say "$release_names"; return 1; }
}
