package dev.starling.core.config;

import java.time.Duration;

/**
 * Settings for messages between nodes. Sizes of queued messages are in bytes of the external term
 * format.
 *
 * @param criticalDeadline how long a critical message is retried before it is dropped
 * @param highPriorityWait how long a message of high priority waits for a connection before it is
 *     dropped
 * @param maxQueued maximum number of messages that wait for one node
 * @param maxQueuedBytes maximum total size of the messages that wait for one node
 * @param maxTotalQueuedBytes maximum total size of the messages that wait for all nodes together
 * @param maxUnhandledBytes maximum heap, in bytes, for critical messages that were received and not
 *     handled yet; a single message is accepted even if it is larger
 * @param maxMessageBytes maximum size of one message
 * @param waitForAbsent which critical messages wait for a node that is no member
 * @param pacing whether links have a window
 */
public record CommsConfig(
    Duration criticalDeadline,
    Duration highPriorityWait,
    int maxQueued,
    long maxQueuedBytes,
    long maxTotalQueuedBytes,
    long maxUnhandledBytes,
    int maxMessageBytes,
    WaitForAbsent waitForAbsent,
    boolean pacing) {
  public static final CommsConfig DEFAULT =
      new CommsConfig(
          Duration.ofSeconds(60),
          Duration.ofSeconds(5),
          10_000,
          64L << 20,
          256L << 20,
          256L << 20,
          1 << 20,
          WaitForAbsent.WITH_LEAVES,
          true);

  /** Returns these settings with another deadline for critical messages. */
  public CommsConfig withCriticalDeadline(Duration deadline) {
    return new CommsConfig(
        deadline,
        highPriorityWait,
        maxQueued,
        maxQueuedBytes,
        maxTotalQueuedBytes,
        maxUnhandledBytes,
        maxMessageBytes,
        waitForAbsent,
        pacing);
  }

  /**
   * Returns these settings with other limits on memory.
   *
   * @param queued maximum size of the messages that wait for all nodes, in bytes; those for one
   *     node may use half of it
   * @param open maximum heap for critical messages that were received and not handled yet, in bytes
   */
  public CommsConfig withMemory(long queued, long open) {
    return new CommsConfig(
        criticalDeadline,
        highPriorityWait,
        maxQueued,
        queued / 2,
        queued,
        open,
        maxMessageBytes,
        waitForAbsent,
        pacing);
  }

  /** Returns these settings with another {@code waitForAbsent}. */
  public CommsConfig withWaitForAbsent(WaitForAbsent which) {
    return new CommsConfig(
        criticalDeadline,
        highPriorityWait,
        maxQueued,
        maxQueuedBytes,
        maxTotalQueuedBytes,
        maxUnhandledBytes,
        maxMessageBytes,
        which,
        pacing);
  }

  /** Returns these settings with or without {@code pacing}. */
  public CommsConfig withPacing(boolean paces) {
    return new CommsConfig(
        criticalDeadline,
        highPriorityWait,
        maxQueued,
        maxQueuedBytes,
        maxTotalQueuedBytes,
        maxUnhandledBytes,
        maxMessageBytes,
        waitForAbsent,
        paces);
  }
}
