package dev.starling.core.monitor;

import dev.starling.core.api.HealthConfig;
import dev.starling.core.api.NodeStatus;
import dev.starling.core.port.Contact;

/**
 * Computes when something is due for a member. All results are in nanoseconds from now; zero or
 * less means that it is due.
 */
final class Deadlines {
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

  Deadlines(HealthConfig config) {
    this.intervalNanos = config.pingInterval().toNanos();
    this.suspectAfterNanos = config.suspectAfter().toNanos();
    this.probeAfterNanos = suspectAfterNanos - intervalNanos;
    this.unansweredAfterNanos = Math.max(probeAfterNanos, suspectAfterNanos / 2);
    this.downAfterNanos = config.downAfter().toNanos();
    this.forgetAfterNanos = config.forgetAfter().toNanos();
  }

  /**
   * Returns the time until helpers are asked to probe the member. That happens once each interval,
   * and starts one interval before the member becomes suspect.
   */
  long untilProbeNanos(MonitoredNode member, long nowNanos) {
    long untilNext = member.silence.untilProbeNanos(nowNanos);
    return member.status() == NodeStatus.SUSPECT
        ? untilNext
        : Math.max(untilNext, probeAfterNanos - member.silence.nanos(nowNanos));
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
    long silentNanos = member.silence.nanos(nowNanos);
    long untilPing = member.pings.untilNextNanos(nowNanos);
    if (member.isDown()) {
      return member.isConnected()
          ? Math.min(untilPing, suspectAfterNanos - silentNanos)
          : forgetAfterNanos - (nowNanos - member.downSinceNanos());
    }
    long untilVerdict =
        (member.status() == NodeStatus.HEALTHY ? suspectAfterNanos : downAfterNanos) - silentNanos;
    long wait = Math.min(untilVerdict, untilProbeNanos(member, nowNanos));
    if (member.contact() == Contact.ANSWERING) {
      wait = Math.min(wait, untilUnansweredNanos(member, nowNanos));
    }
    return Math.min(wait, member.isConnected() ? untilPing : intervalNanos);
  }
}
