package dev.starling.core.monitor;

import dev.starling.core.api.NodeStatus;
import dev.starling.core.config.HealthConfig;
import dev.starling.core.message.LeafPace;
import dev.starling.core.port.Contact;
import dev.starling.core.port.Pace;
import org.jspecify.annotations.Nullable;

/**
 * Computes when something is due for a member. All results are in nanoseconds from now; zero or
 * less means that it is due.
 */
final class Deadlines {
  private enum Source {
    SETTINGS,
    LEAF,
    CROWD
  }

  /** No interval is stretched beyond this. */
  private static final double LONGEST_NANOS = 30e9;

  final long intervalNanos;
  final long suspectAfterNanos;

  /** The silence after which other members are asked. */
  final long probeAfterNanos;

  /**
   * How long a connection may leave all pings unanswered before it is no path. The last ping that
   * it answered is then {@code suspect-after} old.
   */
  final long unansweredAfterNanos;

  final long downAfterNanos;
  final long forgetAfterNanos;

  /** Whether these are the times of one link, and not the settings of this node. */
  final boolean paced;

  private final Source source;

  Deadlines(HealthConfig config) {
    this(
        config.pingInterval().toNanos(),
        config.suspectAfter().toNanos(),
        config.downAfter().toNanos(),
        config.forgetAfter().toNanos(),
        Source.SETTINGS);
  }

  private Deadlines(
      long intervalNanos,
      long suspectAfterNanos,
      long downAfterNanos,
      long forgetAfterNanos,
      Source source) {
    this.source = source;
    this.paced = source != Source.SETTINGS;
    this.intervalNanos = intervalNanos;
    this.suspectAfterNanos = suspectAfterNanos;
    this.probeAfterNanos = suspectAfterNanos - intervalNanos;
    this.unansweredAfterNanos = Math.max(probeAfterNanos, suspectAfterNanos / 2);
    this.downAfterNanos = downAfterNanos;
    this.forgetAfterNanos = forgetAfterNanos;
  }

  /** Returns the times of a link to a leaf. */
  Deadlines of(LeafPace leaf) {
    return new Deadlines(
        leaf.pingInterval().toNanos(),
        leaf.suspectAfter().toNanos(),
        leaf.downAfter().toNanos(),
        forgetAfterNanos,
        Source.LEAF);
  }

  /**
   * Returns these times with a longer interval. Suspicion then still takes three missed pings, and
   * relays get as long again to contradict it.
   */
  Deadlines stretched(double factor) {
    long addedNanos =
        Math.max(0, (long) Math.min(factor * intervalNanos, LONGEST_NANOS) - intervalNanos);
    return new Deadlines(
        intervalNanos + addedNanos,
        suspectAfterNanos + 3 * addedNanos,
        downAfterNanos + 6 * addedNanos,
        forgetAfterNanos,
        Source.CROWD);
  }

  boolean isStretched() {
    return source == Source.CROWD;
  }

  @Nullable Pace pace() {
    return paced ? new Pace(intervalNanos, unansweredAfterNanos, downAfterNanos) : null;
  }

  /** Returns whether one end pings for both. The other needs the time for a ping of its own. */
  boolean sharesPings() {
    return paced && 2 * intervalNanos <= suspectAfterNanos;
  }

  /**
   * Returns the time until helpers are asked to probe the member. That happens once each interval,
   * and starts one interval before the member becomes suspect.
   */
  long untilProbeNanos(MonitoredNode member, long nowNanos) {
    long untilNext = member.silence.untilProbeNanos(nowNanos);
    return member.status() == NodeStatus.SUSPECT
        ? untilNext
        : Math.max(untilNext, member.silence.untilDoubtNanos(nowNanos));
  }

  /** Returns the time until the connection to a member counts as unanswered. */
  long untilUnansweredNanos(MonitoredNode member, long nowNanos) {
    Long sinceNanos = member.pings.awaitedSinceNanos();
    return sinceNanos == null ? Long.MAX_VALUE : sinceNanos + unansweredAfterNanos - nowNanos;
  }

  /**
   * Returns the time until anything is due. At most one interval unless the member is down, because
   * a late wake-up reveals that this process was delayed.
   */
  long untilAnyNanos(MonitoredNode member, long nowNanos) {
    long untilPing = member.pings.untilNextNanos(nowNanos);
    if (member.isDown()) {
      return member.isConnected()
          ? Math.min(untilPing, member.silence.untilSuspectNanos(nowNanos))
          : forgetAfterNanos - (nowNanos - member.downSinceNanos());
    }
    long untilVerdict =
        member.status() == NodeStatus.HEALTHY
            ? member.silence.untilSuspectNanos(nowNanos)
            : member.silence.untilDownNanos(nowNanos);
    long wait = Math.min(untilVerdict, untilProbeNanos(member, nowNanos));
    if (member.contact() == Contact.ANSWERING) {
      wait = Math.min(wait, untilUnansweredNanos(member, nowNanos));
    }
    return Math.min(wait, member.isConnected() ? untilPing : intervalNanos);
  }
}
