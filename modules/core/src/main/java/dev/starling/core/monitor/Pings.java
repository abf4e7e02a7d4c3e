package dev.starling.core.monitor;

import dev.starling.core.api.LinkQuality;
import dev.starling.core.api.Rtt;
import dev.starling.core.port.Now;
import org.jspecify.annotations.Nullable;

/** The pings to one member: when the next is due, and what the answers have shown. */
final class Pings {
  private static final int FEW = 8;

  /**
   * A starting JVM answers slowly on any link. For this time after a member joins, slow round-trip
   * times are therefore ignored, unless a fast one was already measured.
   */
  private static final long START_NANOS = 3_000_000_000L;

  /**
   * When the last ping that it answered was sent. It was alive then, no matter how late the answer
   * arrived.
   */
  private long provenNanos;

  private boolean proven;

  /** When its last answer arrived; valid if {@link #proven}. */
  private long answeredNanos;

  private long lastRttNanos;
  private boolean jammed;

  /** When it last pinged this node on this connection; null if it has not. */
  private @Nullable Long receivedNanos;

  private PingLog log = new PingLog();

  private RttWindow rtts = new RttWindow();

  /** When the first ping since its last answer was sent; null if there was none. */
  private @Nullable Long awaitedSinceNanos;

  /** Whether it has pinged this node since this node last pinged it. */
  private boolean hasPinged;

  /** Number of further pings that it gets as if it were watched. */
  private int extraPings;

  private long nextPingNanos;
  private final long joinedNanos;

  Pings(Now now) {
    joinedNanos = now.nanos();
    nextPingNanos = now.nanos();
  }

  long untilNextNanos(long nowNanos) {
    return nextPingNanos - nowNanos;
  }

  void sendNextAt(long nanos) {
    nextPingNanos = nanos;
  }

  void sendNextNoLaterThan(long nanos) {
    nextPingNanos = WatchSchedule.earlier(nextPingNanos, nanos);
  }

  void setExtra(int count) {
    extraPings = count;
  }

  /** Sets whether answers are more likely late than lost. */
  void setJammed(boolean next) {
    jammed = next;
  }

  boolean isJammed() {
    return jammed;
  }

  /** Returns the last round trip, or before the first answer what it will be at least. */
  long currentRttNanos(long nowNanos) {
    return proven || awaitedSinceNanos == null ? lastRttNanos : nowNanos - awaitedSinceNanos;
  }

  boolean hasExtra() {
    return extraPings > 0;
  }

  /** The member has pinged this node. Returns the time since it last did. */
  long received(long nowNanos) {
    long gapNanos = receivedNanos == null ? Long.MAX_VALUE : nowNanos - receivedNanos;
    receivedNanos = nowNanos;
    hasPinged = true;
    return gapNanos;
  }

  /** Returns 0 before the first answer. */
  long lastRttNanos() {
    return lastRttNanos;
  }

  boolean hasPinged() {
    return hasPinged;
  }

  @Nullable Long awaitedSinceNanos() {
    return awaitedSinceNanos;
  }

  /** This process was delayed, which is not the member's fault. */
  void excuse(long delayNanos) {
    if (awaitedSinceNanos != null) {
      awaitedSinceNanos += delayNanos;
    }
  }

  /** The connection has ended. */
  void abandon() {
    receivedNanos = null;
    awaitedSinceNanos = null;
    log.abandon();
  }

  void sent(long sequence, long nowNanos) {
    extraPings = Math.max(0, extraPings - 1);
    log.sent(sequence, nowNanos);
    hasPinged = false;
    if (awaitedSinceNanos == null) {
      awaitedSinceNanos = nowNanos;
    }
  }

  void answered(long sequence, long nowNanos) {
    long rtt = log.answered(sequence, nowNanos);
    awaitedSinceNanos = null;
    if (rtt == PingLog.UNKNOWN) {
      return;
    }
    // Answers that a stall has held back arrive much closer together than their pings were sent.
    boolean inBurst = proven && nowNanos - answeredNanos < (nowNanos - rtt - provenNanos) / 4;
    answeredNanos = nowNanos;
    lastRttNanos = rtt;
    if (!proven || nowNanos - rtt - provenNanos > 0) {
      provenNanos = nowNanos - rtt;
      proven = true;
    }
    if (isMeasured() || !isSlow(rtt) || nowNanos - joinedNanos >= START_NANOS) {
      rtts.add(rtt, inBurst);
    }
  }

  void forget() {
    log = new PingLog();
    rtts = new RttWindow();
  }

  private static boolean isSlow(long rttNanos) {
    return LinkQuality.of(rttNanos, 0).compareTo(LinkQuality.GOOD) > 0;
  }

  /** Returns whether it answered a ping that was sent less than {@code withinNanos} ago. */
  boolean isProven(long nowNanos, long withinNanos) {
    return proven && nowNanos - provenNanos < withinNanos;
  }

  /** Returns whether any round-trip time was measured. */
  boolean isMeasured() {
    return !rtts.isEmpty();
  }

  /** Returns the median of the last {@code most} round-trip times; -1 if there is none. */
  long medianNanos(int most) {
    return rtts.medianNanos(most);
  }

  /** Returns the shortest recent round trip; {@link Long#MAX_VALUE} if there is none. */
  long leastRttNanos() {
    return rtts.leastNanos();
  }

  double loss(long nowNanos) {
    return log.lossOfLink(nowNanos);
  }

  boolean awaitsAnswer(long sinceNanos) {
    return log.awaitsAnswer(sinceNanos);
  }

  /** Returns the share of lost pings as users see it, with each ping of an outage. */
  double shownLoss(long nowNanos) {
    return log.loss(nowNanos);
  }

  Rtt rtt() {
    return rtts.snapshot();
  }

  boolean hasJustAnswered(long nowNanos) {
    return proven && answeredNanos == nowNanos;
  }

  /** Returns whether there are too few answers to know the round trip of the empty path. */
  boolean isNew() {
    return rtts.size() < FEW;
  }
}
