# Changes to the tests of the fifth release, for scripts/released-programs.sh.

# A wrong result: a process repeated a refused write after it had read that its lock is lost, and replaced the next holder's value.
# It is not in differences.txt, because its failure ends the Elixir shell of all later tests.
s/^\( *\):ok = put\.(51)$/\1{:error, _} = put.(51); {:ok, :ok} = Starling.Lock.run(Orders, "order", [wait: 30_000], fn _ -> put.(51) end)/

# A method of an internal class, which has another name now.
s/\.tenure()/.writeGuard()/

# The setting that docs/operations/upgrades.md names for programs that print values as records.
/^record DocumentedProgram/,$s/command\.add(name);/command.add("-Ddev.starling.values.recordText=true"); &/
