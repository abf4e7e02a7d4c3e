# Changes to the tests of the fourth release, for scripts/released-programs.sh.

# A method of an internal class, which has another name now.
s/\.tenure()/.writeGuard()/

# The setting that docs/operations/upgrades.md names for programs that print values as records.
/^record DocumentedProgram/,$s/command\.add(name);/command.add("-Ddev.starling.values.recordText=true"); &/
