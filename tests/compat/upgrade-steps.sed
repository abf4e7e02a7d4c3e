# Changes to the Java files and pages of the last release, for scripts/released-programs.sh.
