package dev.starling.swarm.internal.messaging;

/**
 * The part of the program's time that lower ranks get while critical messages keep coming, as in an
 * upload. The window of a sender can keep such a backlog too short to count as a flood. Guarded by
 * its {@link MessageInbox}.
 */
final class LowerShare {
  private static final long LASTING_NANOS = 1_000_000_000;
  private static final long MAX_OWED_NANOS = 100_000_000;

  private boolean backlogged;
  private long sinceNanos;
  private long turnNanos;
  private long owedNanos;

  boolean isBacklogged() {
    return backlogged;
  }

  void end() {
    backlogged = false;
  }

  /** The program has finished a message during a backlog. The first call begins that. */
  void count(long nowNanos, boolean wasCritical) {
    if (!backlogged) {
      backlogged = true;
      sinceNanos = nowNanos;
      turnNanos = nowNanos;
      owedNanos = 0;
    }
    long tookNanos = nowNanos - turnNanos;
    turnNanos = nowNanos;
    owedNanos =
        wasCritical
            ? Math.min(owedNanos + tookNanos / 7, MAX_OWED_NANOS)
            : Math.max(owedNanos, 0) - tookNanos;
  }

  /** Returns whether a critical message has joined a backlog that was already lasting. */
  boolean appliesTo(Waiting critical) {
    return backlogged && critical.atNanos() - sinceNanos >= LASTING_NANOS;
  }

  /** Returns whether lower ranks have had less than an eighth of the time. */
  boolean isOwed() {
    return owedNanos > 0;
  }
}
