package dev.starling.core.config;

import dev.starling.core.value.OverlayLimits;
import java.time.Duration;

/**
 * Settings for the shared state.
 *
 * @param limits limits on ids and values
 * @param memory limits for the memory of all ids and values together
 * @param syncInterval how often this node acknowledges changes for which nobody waits, and sends
 *     its version vector to members that may lack changes
 * @param antiEntropyInterval how often members compare their state even if nothing has changed
 * @param maxRecords maximum number of recent changes kept for members that missed them; a member
 *     that missed older ones receives the whole state
 * @param maxRecordBytes maximum total size of these changes on the heap, in bytes
 * @param replicaRetention how long the change counters of a process that has ended are kept after
 *     all members have the same ones
 * @param durableAcks whether this node confirms only what is on its disk
 */
public record OverlayConfig(
    OverlayLimits limits,
    OverlayMemory memory,
    Duration syncInterval,
    Duration antiEntropyInterval,
    int maxRecords,
    long maxRecordBytes,
    Duration replicaRetention,
    DurableAcks durableAcks) {
  public static final OverlayConfig DEFAULT =
      new OverlayConfig(
          OverlayLimits.DEFAULT,
          OverlayMemory.of(1L << 30),
          Duration.ofMillis(500),
          Duration.ofSeconds(60),
          65_536,
          32L << 20,
          Duration.ofHours(24),
          DurableAcks.OFF);

  /** Returns these settings with other intervals. */
  public OverlayConfig withIntervals(Duration sync, Duration antiEntropy) {
    return new OverlayConfig(
        limits,
        memory,
        sync,
        antiEntropy,
        maxRecords,
        maxRecordBytes,
        replicaRetention,
        durableAcks);
  }

  /** Returns these settings with other limits for the memory. */
  public OverlayConfig withMemory(OverlayMemory other) {
    return new OverlayConfig(
        limits,
        other,
        syncInterval,
        antiEntropyInterval,
        maxRecords,
        maxRecordBytes,
        replicaRetention,
        durableAcks);
  }

  /** Returns these settings with other limits for recent changes. */
  public OverlayConfig withRecords(int records, long bytes) {
    return new OverlayConfig(
        limits,
        memory,
        syncInterval,
        antiEntropyInterval,
        records,
        bytes,
        replicaRetention,
        durableAcks);
  }

  /** Returns these settings with another {@code replicaRetention}. */
  public OverlayConfig withReplicaRetention(Duration retention) {
    return new OverlayConfig(
        limits,
        memory,
        syncInterval,
        antiEntropyInterval,
        maxRecords,
        maxRecordBytes,
        retention,
        durableAcks);
  }

  /** Returns these settings with another {@code durableAcks}. */
  public OverlayConfig withDurableAcks(DurableAcks durable) {
    return new OverlayConfig(
        limits,
        memory,
        syncInterval,
        antiEntropyInterval,
        maxRecords,
        maxRecordBytes,
        replicaRetention,
        durable);
  }
}
