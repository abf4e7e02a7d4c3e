# Changes to the tests of the second release, for scripts/released-programs.sh.

# Members that are private to the starter's package.
s/getBean(CommanderGate\.class)\.awaitOpen/getBean(CommanderJobs.class).awaitOpen/
s/new SwarmEndpoint(swarm)/new SwarmEndpoint(swarm, false)/

# The private state of a singleton.
s/%{running: nil, request: {_, _}} = :sys.get_state(waiting)/Enum.find(Stream.interval(10), fn _ -> :sys.get_state(waiting).request end)/

# This line of the log goes on after these words.
s/\(commands and runs the methods with @CommanderOnly\)"/\1.*"/

# The test must wait for the job, which starts a moment after the commander is known.
s/^ *assertEquals(1, \(NAMES.stream().filter(name -> Files.exists.*count()\));/Await.until("a start", SOON, () -> \1 > 0); &/

# The settings that docs/operations/upgrades.md names: no Swarm without a node, times in milliseconds, and a quiet log.
s/start("off", "starling\.enabled=[a-z]*"/&, "starling.solo-bean=false"/
s/^class ElixirProcessesBeamTest {/& static { System.setProperty("dev.starling.elixir.millisecondTimes", "true"); }/
/^record DocumentedProgram/,$s/command\.add(name);/command.add("-Djava.util.logging.config.file=" + Files.writeString(Files.createTempFile(folder, "logging", ""), "handlers=java.util.logging.ConsoleHandler\\ndev.starling.changes.level=WARNING")); &/

# Classes that were private to the starter's package, and are now below it.
/^package dev\.starling\.spring;/,${
  s/\b\(CommanderJobs\|CronTimes\)\b/dev.starling.spring.internal.jobs.&/g
  s/\b\(SwarmLockProvider\)\b/dev.starling.spring.internal.locks.&/g
  s/\b\(BundleKeys\|DiscoverySettings\|Settings\|TagSettings\|TypedProperties\)\b/dev.starling.spring.internal.settings.&/g
}

# Shards have two leases to move after a crash. The next fault must not begin within them, or it adds to that gap.
s/^ *step\.run(new Stage(.*/& if (options.devices \&\& step == Step.CRASH) Thread.sleep(options.leaseMillis);/

# The setting that docs/operations/upgrades.md names for programs that print values as records.
/^record DocumentedProgram/,$s/command\.add(name);/command.add("-Ddev.starling.values.recordText=true"); &/
