package dev.starling.core.port;

/**
 * How often work may run that takes time for each member. The gap between two runs grows with the
 * swarm, so that the work keeps its share of the event loop.
 */
public record MemberGap(long leastNanos, long nanosPerMember, long mostNanos) {
  /** Creates a gap without an upper limit. */
  public MemberGap(long leastNanos, long nanosPerMember) {
    this(leastNanos, nanosPerMember, Long.MAX_VALUE);
  }

  /** Returns the time between two runs. */
  public long gapNanos(int members) {
    return Math.min(leastNanos + members * nanosPerMember, mostNanos);
  }

  /**
   * Returns when the run after this one is allowed.
   *
   * @param allowedNanos when this one was allowed
   * @param burstNanos how much unused time may be made up for
   */
  public long nextNanos(Now now, long allowedNanos, long burstNanos, int members) {
    return now.nanos() + Math.max(allowedNanos - now.nanos(), -burstNanos) + gapNanos(members);
  }
}
