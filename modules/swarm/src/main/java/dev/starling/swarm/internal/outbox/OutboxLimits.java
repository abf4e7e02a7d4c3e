package dev.starling.swarm.internal.outbox;

/**
 * The sizes of an outbox. On a small disk, {@link Usage} lowers them.
 *
 * @param maxBytes of the bodies of all pending messages
 * @param maxMessages that are pending
 * @param maxOutcomes that stay readable
 * @param fileBytes the size at which a new file of bodies begins
 */
public record OutboxLimits(long maxBytes, int maxMessages, int maxOutcomes, int fileBytes) {
  /** More than any disk has, and far from an overflow. */
  static final long UNLIMITED_BYTES = 1L << 55;

  /** Returns limits with which a full outbox takes about half of a heap. */
  public static OutboxLimits forHeap(long heapBytes) {
    return new OutboxLimits(
        1L << 30,
        (int) Math.min(1_000_000, heapBytes / 1_024),
        (int) Math.min(100_000, heapBytes / 2_048),
        4 << 20);
  }

  /** Returns these limits with the setting {@code outboxLimit}, which is 0 unless it is given. */
  public OutboxLimits withLimit(long bytes) {
    return bytes == 0
        ? this
        : new OutboxLimits(Math.min(bytes, UNLIMITED_BYTES), maxMessages, maxOutcomes, fileBytes);
  }
}
