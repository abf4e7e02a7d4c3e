package dev.starling.swarm.internal.outbox;

/**
 * The sizes of an outbox.
 *
 * @param maxBytes of the bodies of all pending messages
 * @param maxMessages that are pending
 * @param maxOutcomes that stay readable
 * @param fileBytes the size at which a new file of bodies begins
 */
public record OutboxLimits(long maxBytes, int maxMessages, int maxOutcomes, int fileBytes) {
  /** Returns limits with which a full outbox takes about half of a heap. */
  public static OutboxLimits forHeap(long heapBytes) {
    return new OutboxLimits(
        1L << 30,
        (int) Math.min(1_000_000, heapBytes / 1_024),
        (int) Math.min(100_000, heapBytes / 2_048),
        4 << 20);
  }
}
