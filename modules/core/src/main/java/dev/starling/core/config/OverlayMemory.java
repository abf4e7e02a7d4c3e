package dev.starling.core.config;

import java.util.Locale;

/**
 * Limits for the memory of the shared state on one node. Each node has its own.
 *
 * @param limitBytes up to which size this node accepts own writes that make the state larger
 * @param reserveBytes how much more memory the changes of other nodes may use. They are accepted
 *     beyond the limit, since the nodes would otherwise differ
 */
public record OverlayMemory(long limitBytes, long reserveBytes) {
  private static final double BYTES_PER_MEBIBYTE = 1 << 20;

  /**
   * Returns a limit with a reserve of the same size. This is enough for two halves of a swarm that
   * were separated, and have each filled up to the limit.
   */
  public static OverlayMemory of(long limitBytes) {
    return new OverlayMemory(limitBytes, limitBytes);
  }

  /** Describes how much of the limit is used, for messages. */
  public String describe(long usedBytes) {
    return String.format(
        Locale.ROOT,
        "the shared data takes %.1f MiB, and the limit of this node (store-memory) is %.1f MiB",
        usedBytes / BYTES_PER_MEBIBYTE,
        limitBytes / BYTES_PER_MEBIBYTE);
  }
}
