# Changes to the tests of the third release, for scripts/released-programs.sh.

# Classes that were private to the starter's package, and are now below it.
/^package dev\.starling\.spring;/,${
  s/\b\(LocalCaches\|MapFacade\)\b/dev.starling.spring.internal.caches.&/g
  s/\b\(NodeHealth\|QuorumMetrics\)\b/dev.starling.spring.internal.health.&/g
  s/\b\(CommanderJobs\|CronTimes\)\b/dev.starling.spring.internal.jobs.&/g
  s/\b\(SwarmLockPostProcessor\|SwarmLockProvider\)\b/dev.starling.spring.internal.locks.&/g
  s/\b\(BundleKeys\|DiscoverySettings\|PodSettings\|PropertyAdvice\|Settings\|TagSettings\|TypedProperties\)\b/dev.starling.spring.internal.settings.&/g
  s/\b\(LocalTerm\|Transaction\|TransactionWatch\)\b/dev.starling.spring.internal.support.&/g
}

# The setting that docs/operations/upgrades.md names for programs that print values as records.
/^record DocumentedProgram/,$s/command\.add(name);/command.add("-Ddev.starling.values.recordText=true"); &/
