# shellcheck shell=bash
# Sourced by ./test in the root of the project: reads tests/subjects.txt.

subject_names() { awk '!/^#/ && NF { printf "%s%s", gap, $1; gap = " " }' tests/subjects.txt; }

# subject_files SUBJECT: prints the sources of its test classes. The programs in tests/spring have a build of their own.
subject_files() {
  local pattern
  pattern=$(awk -v subject="$1" '$1 == subject { gsub(",", "|"); print "/dev/starling/((.*/)?(" $2 ")/|.*(" $3 ")[^/]*$)" }' tests/subjects.txt)
  find {app,modules/*,tests/*}/src/test/java -name '*Test.java' ! -path 'tests/spring/*' 2>/dev/null | grep -E "$pattern" | sort
}
