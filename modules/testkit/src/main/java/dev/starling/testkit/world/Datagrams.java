package dev.starling.testkit.world;

/**
 * The quality of the network for datagrams.
 *
 * @param loss probability that a datagram is lost, 0 to 1
 * @param duplication probability that a datagram arrives twice, 0 to 1
 * @param maxDelayNanos maximum random delay, which reorders datagrams
 */
public record Datagrams(double loss, double duplication, long maxDelayNanos) {
  /** Delivers each datagram once, within a millisecond. */
  public static final Datagrams GOOD = new Datagrams(0, 0, 1_000_000);
}
