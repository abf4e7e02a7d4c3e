package dev.starling.deployment;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The command line of the {@link Orchestrator}. */
@Command(
    name = "scripts/deployments.sh",
    description = "Deploys a service on real processes, with faults, and judges the history.",
    sortOptions = false)
final class Options {
  /** The place of the leader among the instances that a rollout replaces. */
  enum Order {
    FIRST,
    LAST,
    ANY
  }

  @Option(names = "--seed", description = "Decides all choices (default: 1).")
  long seed = 1;

  @Option(
      names = "--rollouts",
      description = "Number of rollouts, each followed by a fault (default: 10).")
  int rollouts = 10;

  @Option(
      names = "--steps",
      split = ",",
      paramLabel = "STEP",
      description = "Runs these steps instead: ${COMPLETION-CANDIDATES}.")
  List<Step> steps = List.of();

  @Option(
      names = "--disks",
      arity = "1",
      description = "Whether instances have a data directory (default: with odd seeds).")
  @Nullable Boolean disks;

  @Option(
      names = "--host-names",
      arity = "1",
      description =
          "Whether node names contain host names instead of addresses (default: with the seeds 2,"
              + " 3, 6, 7 and so on).")
  @Nullable Boolean hostNames;

  @Option(
      names = "--leader",
      description = "When a rollout replaces the leader: ${COMPLETION-CANDIDATES} (default: ANY).")
  Order leader = Order.ANY;

  @Option(
      names = "--lease-ms",
      description =
          "Also scales failure detection; 5000 gives the default settings (default: 2000).")
  long leaseMillis = 2_000;

  @Option(
      names = "--max-gap-ms",
      description = "Fails if nobody leads for longer during a rollout (default: no limit).")
  long maxGapMillis = Fleet.PATIENCE.toMillis();

  @Option(
      names = "--cpu-percent",
      description =
          "Limits each instance to this share of one core. Without faults among the steps, also"
              + " fails on a needless term (default: no limit).")
  int cpuPercent;

  @Option(names = "--quorum-size", description = "Uses quorumSize(2) instead of majorityOf(3).")
  boolean quorumSize;

  @Option(
      names = "--from",
      paramLabel = "JAR",
      description = "The first instances run this starling-app.jar, with its lib beside it.")
  @Nullable Path from;

  @Option(
      names = "--spring",
      description = "Deploys examples/invoices, and also judges its scheduled jobs.")
  boolean spring;

  @Option(
      names = "--services",
      description =
          "With --spring: also deploys examples/orders, and judges its job, shipments and caches."
              + " The --steps concern the two services in turn, first that one.")
  boolean services;

  @Option(
      names = "--bookings",
      description =
          "With --spring: deploys examples/bookings instead, and judges the ledger of its clients.")
  boolean bookings;

  @Option(
      names = "--minutes",
      description =
          "With --bookings: how long rollouts and faults follow each other (default: 15).")
  int minutes = 15;

  @Option(names = "--devices", description = "Also runs examples/devices, and judges its shards.")
  boolean devices;

  @Option(
      names = "--counter",
      description = "Also adds to an entry under a lock, and judges the sums.")
  boolean counter;

  @Option(
      names = "--out",
      paramLabel = "DIR",
      description = "Where to create the folder of the run (default: tests/deployment/target).")
  Path out = Path.of("target");

  @Option(names = "--check", paramLabel = "FILE", description = "Only judges this history.")
  @Nullable Path check;

  @Option(names = "--help", usageHelp = true, description = "Shows this text.")
  boolean help;

  boolean hasDisks() {
    return disks == null ? (seed & 1) != 0 : disks;
  }

  boolean hasHostNames() {
    return hostNames == null ? (seed & 2) != 0 : hostNames;
  }

  Duration lease() {
    return Duration.ofMillis(leaseMillis);
  }
}
