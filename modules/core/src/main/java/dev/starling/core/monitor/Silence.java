package dev.starling.core.monitor;

import dev.starling.core.port.Now;

/**
 * For how long a member has given no sign of life, and when that makes it suspect or down. These
 * five things put the verdicts off:
 *
 * <ol>
 *   <li>the pace of its link, from a leaf's settings or a crowded channel ({@link #setPace});
 *   <li>the time until its next ping, before which it owes no sign ({@link #awaitPing});
 *   <li>other bytes on its connection ({@link #takeTraffic});
 *   <li>delays of this process ({@link #excuse});
 *   <li>slow relays, through which it was last heard ({@link #allowForRelays}).
 * </ol>
 */
final class Silence {
  /** What a look at the received bytes has found. */
  enum Traffic {
    /** Nothing that shortens the silence. */
    NONE,
    /** A single sign, such as a tick every 15 s. It postpones down, but makes no node healthy. */
    SINGLE,
    CONTINUED
  }

  /** Can lie ahead, because a member owes no sign before its next ping. */
  private long sinceNanos;

  /** When it last answered this node or a helper, plus the delays of this process since then. */
  private long lastSignNanos;

  private long lastSeenMillis;

  /** When the monitor last looked for traffic. */
  private long trafficCheckedNanos;

  /** When the last traffic arrived that the monitor has taken into account. */
  private long trafficNanos;

  /** Whether other members find it silent. Reset when it answers. */
  private boolean alerted;

  private long nextProbeNanos;

  /** How much longer than {@code down-after} this silence may last. */
  private long graceNanos;

  private Deadlines pace;

  Silence(Now now, Deadlines pace) {
    this.pace = pace;
    sinceNanos = now.nanos();
    lastSignNanos = now.nanos();
    lastSeenMillis = now.epochMillis();
    trafficCheckedNanos = now.nanos();
    trafficNanos = now.nanos();
    nextProbeNanos = now.nanos();
  }

  long nanos(long nowNanos) {
    return nowNanos - sinceNanos;
  }

  /**
   * Returns when the member may have failed, at the earliest. If it has missed no ping, its closed
   * connection has shown the failure at once.
   */
  long earliestFailureNanos(long nowNanos) {
    return nanos(nowNanos) < pace.intervalNanos
        ? nowNanos
        : WatchSchedule.later(lastSignNanos, sinceNanos - pace.intervalNanos);
  }

  /** Returns the time until the member is suspect; zero or less if it is. */
  long untilSuspectNanos(long nowNanos) {
    return pace.suspectAfterNanos - nanos(nowNanos);
  }

  /** Returns the time until the member is down; zero or less if it is. */
  long untilDownNanos(long nowNanos) {
    return pace.downAfterNanos + graceNanos - nanos(nowNanos);
  }

  /** Returns the time until others are asked about the member, an interval before it is suspect. */
  long untilDoubtNanos(long nowNanos) {
    return pace.probeAfterNanos - nanos(nowNanos);
  }

  Deadlines pace() {
    return pace;
  }

  void setPace(Deadlines next) {
    pace = next;
  }

  long lastSeenMillis() {
    return lastSeenMillis;
  }

  boolean isAlerted() {
    return alerted;
  }

  long untilProbeNanos(long nowNanos) {
    return nextProbeNanos - nowNanos;
  }

  void probeAgainAt(long nanos) {
    nextProbeNanos = nanos;
  }

  /** News of the member come through relays, for which that time replaces a shorter one. */
  void allowForRelays(long downAfterNanos) {
    graceNanos = Math.max(graceNanos, downAfterNanos - pace.downAfterNanos);
  }

  /** Lets the next silence begin in the middle of the last interval before the next ping. */
  void awaitPing(Now now, long untilPingNanos, boolean isHearsay) {
    long lastWait = Math.min(untilPingNanos, pace.intervalNanos);
    long earlierWait = isHearsay || pace.paced ? 0 : untilPingNanos - lastWait;
    sinceNanos = now.nanos() + earlierWait + lastWait / 2;
  }

  void beginAt(long nanos) {
    sinceNanos = nanos;
  }

  void beginNoLaterThan(long nanos) {
    sinceNanos = WatchSchedule.earlier(sinceNanos, nanos);
  }

  void beginNoEarlierThanTraffic() {
    sinceNanos = WatchSchedule.later(sinceNanos, trafficNanos);
  }

  /** The member has answered this node, or with {@code isHearsay} only another one. */
  void end(Now now, boolean isHearsay) {
    seen(now);
    lastSignNanos = now.nanos();
    sinceNanos = now.nanos();
    alerted &= isHearsay;
    graceNanos = 0;
  }

  void seen(Now now) {
    lastSeenMillis = now.epochMillis();
  }

  /** Others have not heard it since that time. Returns since when nobody has. */
  long alert(long nanos) {
    alerted = true;
    return WatchSchedule.later(nanos, lastSignNanos);
  }

  /** This process was delayed, which is not the member's fault. */
  void excuse(long delayNanos) {
    sinceNanos += delayNanos;
    lastSignNanos += delayNanos;
  }

  /** Takes the time since the last bytes arrived on its connection. */
  Traffic takeTraffic(Now now, long quietNanos) {
    long heardNanos = now.nanos() - quietNanos;
    // The transport reads its clock later than the core, so the same bytes seem to arrive at
    // slightly different times. They never seem to arrive after a check that has seen them.
    boolean isNew = heardNanos - trafficCheckedNanos >= 0;
    trafficCheckedNanos = now.nanos();
    if (quietNanos >= pace.downAfterNanos || heardNanos - trafficNanos <= 0) {
      return Traffic.NONE;
    }
    boolean goesOn = isNew && heardNanos - trafficNanos < pace.suspectAfterNanos;
    trafficNanos = heardNanos;
    if (heardNanos - sinceNanos <= 0) {
      return Traffic.NONE;
    }
    sinceNanos = heardNanos;
    lastSeenMillis = now.epochMillis() - quietNanos / 1_000_000;
    return goesOn ? Traffic.CONTINUED : Traffic.SINGLE;
  }
}
