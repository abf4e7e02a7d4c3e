package dev.starling.core.monitor;

import dev.starling.core.port.Now;

/** For how long a member has given no sign of life; see {@link NodeMonitor}. */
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

  Silence(Now now) {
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

  long graceNanos() {
    return graceNanos;
  }

  void grant(long nanos) {
    graceNanos = Math.max(graceNanos, nanos);
  }

  void beginAt(long nanos) {
    sinceNanos = nanos;
  }

  void beginNoLaterThan(long nanos) {
    sinceNanos = WatchSchedule.earlier(sinceNanos, nanos);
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
  Traffic takeTraffic(Now now, long quietNanos, Deadlines deadlines) {
    long heardNanos = now.nanos() - quietNanos;
    // The transport reads its clock later than the core, so the same bytes seem to arrive at
    // slightly different times. They never seem to arrive after a check that has seen them.
    boolean isNew = heardNanos - trafficCheckedNanos >= 0;
    trafficCheckedNanos = now.nanos();
    if (quietNanos >= deadlines.downAfterNanos || heardNanos - trafficNanos <= 0) {
      return Traffic.NONE;
    }
    boolean goesOn = isNew && heardNanos - trafficNanos < deadlines.suspectAfterNanos;
    trafficNanos = heardNanos;
    if (heardNanos - sinceNanos <= 0) {
      return Traffic.NONE;
    }
    sinceNanos = heardNanos;
    lastSeenMillis = now.epochMillis() - quietNanos / 1_000_000;
    return goesOn ? Traffic.CONTINUED : Traffic.SINGLE;
  }
}
