package dev.starling.simulator;

import dev.starling.simulator.scenario.SharedScenario;
import dev.starling.testkit.scenario.Fault;
import dev.starling.testkit.scenario.OverlayScenario;
import dev.starling.testkit.scenario.Simulation;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Bugs that {@link PlantedBugsTest} compiles into a copy of the core. As a function, each runs the
 * scenario of a seed and returns the violation that the checks found, or null.
 */
enum PlantedBug implements LongFunction<@Nullable String> {
  /** A received snapshot replaces the store instead of being merged into it. */
  WRONG_JOIN(new Patch("overlay/store/OverlayReplica", "before.merge(that)", "that")),

  /** After a restart from an old disk the node writes under the replica id it had before. */
  REUSED_DOT(
      new Patch(
          "overlay/store/OverlayReplica",
          "this.snapshot = snapshotOf(store);",
          """
          this.snapshot = snapshotOf(store);
          store.vector().toMap().keySet().stream()
              .filter(earlier -> earlier.node().equals(self.node()))
              .forEach(this::rename);
          """),
      new Patch(
          "overlay/retirement/Incarnations",
          "theirs.get(replica.self()) > ours.get(replica.self())",
          "false")),

  /** Removals by other nodes advance the version vector, but remove nothing. */
  DROPPED_REMOVAL(
      new Patch(
          "overlay/store/OverlayReplica",
          "taken = limits.withoutCrowd(delta, store);",
          """
          taken =
              new Delta<>(
                  delta.spans(),
                  delta.entries().stream().filter(entry -> !entry.writes().isEmpty()).toList());
          """)),

  /** The version vector of a snapshot is merged with its first range instead of its last. */
  VECTOR_MERGED_TOO_EARLY(
      new Patch(
          "overlay/catchup/SnapshotTransfer",
          "if (!current.isComplete()) {",
          "replica.merge(now, current.store()); if (!current.isComplete()) {")),

  /** Each range is read from the current store instead of the one the transfer began with. */
  STALE_RANGE(
      new Patch(
          "overlay/catchup/SnapshotSender",
          "private final CausalStore<OverlayKey, Value.Dictionary> store;",
          "CausalStore<OverlayKey, Value.Dictionary> store;"),
      new Patch(
          "overlay/catchup/SnapshotSenders",
          "return sender == null ? null : sender.poll(now, maxBytes);",
          """
          if (sender == null) {
            return null;
          }
          sender.store = replica.store();
          return sender.poll(now, maxBytes);
          """)),

  /** A fetch trusts the version vector, which does not show what was removed. */
  UNCHECKED_NEWS(
      new Patch("overlay/catchup/SnapshotReceiver", "if (!ours.equals(theirs)) {", "if (false) {")),

  /** Changes are sent back to the peer that they came from. */
  ECHO(
      new Patch(
          "overlay/Synchronizer",
          "VersionVector before = replica.vector(); peer.expect(delta, before);",
          "VersionVector before = replica.vector();")),

  /** Timestamps of other nodes move the clock however far ahead they are. */
  UNLIMITED_CLOCK(
      new Patch(
          "overlay/store/WriteClock", "stampsAhead++;", "clock.resumeAfter(received.stamp());")),

  /** An ended incarnation is retired at once, even if other nodes have more of its changes. */
  RETIRED_TOO_EARLY(
      new Patch(
          "overlay/retirement/IncarnationRetirement",
          "started ? roundNanos - (now",
          "started ? MIN_ROUND_NANOS - (now"),
      new Patch(
          "overlay/retirement/IncarnationRetirement",
          "open.subList(0, retired).clear();",
          "open.forEach(hold -> due.put(node.getKey(), hold.last.incarnation()));")),

  /** A local write is acknowledged before it is on disk. */
  ACKNOWLEDGED_BEFORE_STORED(
      new Patch(
          "overlay/TacticalOverlay",
          "(now, entry, waiter);",
          """
          (entry);
          synchronizer.handleWritten(now, replica.commit(now));
          outcome.done();
          """)),

  /** Critical messages that were sent before a connection broke are not sent again. */
  NO_RETRANSMISSION(
      new Patch(
          "comms/CriticalSender",
          "void pathChanged() {",
          "void pathChanged() { cursor = next; if (true) { return; }"),
      new Patch(
          "comms/CriticalSender", "if (!verified || accepted < askedUpTo) {", "if (false) {")),

  /** A receiver accepts critical messages with any sequence number. */
  UNCHECKED_SEQUENCE(new Patch("comms/CriticalReceiver", "number != expected ||", "")),

  /** A critical message counts as delivered once it has been sent. */
  DELIVERED_WHEN_SENT(
      new Patch(
          "comms/CriticalSender",
          "message.wasSent = true;",
          "message.wasSent = true; message.complete(SendOutcome.DELIVERED);")),

  /** Queued messages are not dropped when the link becomes too poor for their priority. */
  QUALITY_CHECKED_ONCE(new Patch("comms/CommsManager", "peer.dropLower(Reason.LINK_POOR);", "")),

  /** A relay forwards messages that it has forwarded before, also to where they came from. */
  RELAY_LOOP(
      new Patch("comms/Relays", "!carried.add(message)", "carried.add(message) && false"),
      new Patch(
          "comms/Relays", "int linksLeft = maxHops - message.hops();", "int linksLeft = maxHops;"),
      new Patch("message/CommsMessage", "hops + 1,", "hops,"),
      new Patch("comms/Routes", "&& !self.equals(link.via())", ""),
      new Patch("comms/Routes", "&& !back", "")),

  /** A share that is folded into another one is not removed. */
  COUNTED_TWICE(
      new Patch(
          "overlay/counter/Counters",
          "changes.put(ShareIndex.shareKey(counter, holder), CounterShare.FOLDED.toStored());",
          "")),

  /** A node that receives an entry starts its expiry time again. */
  LIVES_AGAIN(
      new Patch(
          "overlay/store/Expiry",
          "correct(deadline, announcement.dueNanos());",
          "deadline.dueNanos = now.elapsedNanos() + ttlMillis * 1_000_000;"));

  final List<Patch> patches;

  PlantedBug(Patch... patches) {
    this.patches = List.of(patches);
  }

  @Override
  public @Nullable String apply(long seed) {
    try {
      if (compareTo(COUNTED_TWICE) >= 0) {
        new SharedScenario(seed, false).run();
      } else if (compareTo(NO_RETRANSMISSION) >= 0) {
        CommsFaultsTest.scenario(seed, false).run();
      } else {
        Simulation.Plan plan = plan(seed);
        new OverlayScenario(seed, plan.nodes(), plan.faults(), plan.length(), false)
            .run(share -> {});
      }
      return null;
    } catch (AssertionError | RuntimeException e) {
      return String.valueOf(e.getMessage());
    }
  }

  /** Bugs that need rare faults get scenarios in which these are frequent. */
  private Simulation.Plan plan(long seed) {
    return switch (this) {
      case REUSED_DOT -> plan(seed, Fault.CRASH, Fault.DISK);
      case STALE_RANGE -> plan(seed, Fault.CONNECTION, Fault.CRASH, Fault.DISK, Fault.PARTITION);
      case UNLIMITED_CLOCK -> plan(seed, Fault.CLOCK, Fault.CRASH);
      case ACKNOWLEDGED_BEFORE_STORED -> plan(seed, Fault.STORAGE);
      default -> OverlayFaultsTest.plan(seed);
    };
  }

  private static Simulation.Plan plan(long seed, Fault first, Fault... others) {
    return new Simulation.Plan(6, seed, EnumSet.of(first, others), Duration.ofMinutes(2));
  }
}
