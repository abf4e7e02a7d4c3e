package dev.starling.testkit.check;

import dev.starling.core.CoreConfig;
import dev.starling.core.config.HealthConfig;
import dev.starling.core.message.LeafPace;
import dev.starling.core.message.SessionMessage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * How long one process may let each node be silent, by the settings of both and the rules of {@code
 * docs/internals/protocols/health.md}. It asks the monitor nothing. Times are in nanoseconds.
 */
final class AllowedSilence {
  private static final long LONGEST_INTERVAL_NANOS = 30_000_000_000L;
  private static final long JAM_INTERVAL_NANOS = 8_000_000_000L;
  private static final double SHARE_OF_PINGS = 0.22;

  private final CoreConfig own;
  private final List<HealthConfig> ownOnly;

  /** The settings that may hold for a node that is a leaf, or has been one. */
  private final Map<String, List<HealthConfig>> ofLeaves = new HashMap<>();

  private long mostLinks;
  private double largestShare;
  private boolean mayBeJammed;

  AllowedSilence(CoreConfig own) {
    this.own = own;
    this.ownOnly = List.of(own.health());
  }

  /** A node has greeted, or a roster has named it. {@code pace} is null unless it is a leaf. */
  void handleSettings(String node, @Nullable LeafPace pace, boolean isFirstHand) {
    if (own.leaf() || (pace == null && !ofLeaves.containsKey(node))) {
      return;
    }
    HealthConfig health = own.health();
    HealthConfig told =
        pace == null
            ? health
            : new HealthConfig(
                pace.pingInterval(),
                pace.suspectAfter(),
                pace.downAfter(),
                health.forgetAfter(),
                health.maxMembers());
    ofLeaves.put(
        node,
        isFirstHand
            ? List.of(told)
            : Stream.concat(settings(node).stream(), Stream.of(told)).distinct().toList());
  }

  /**
   * A peer finds its channel crowded. Without that offer, only a jam of handshakes stretches a
   * link.
   */
  void handleCrowd(SessionMessage.Crowd crowd, int otherNodes) {
    if (crowd.links() > 0) {
      mostLinks = otherNodes;
      largestShare = Math.max(largestShare, crowd.share() / 1e6);
      mayBeJammed = true;
    }
  }

  void handleStalledHandshake() {
    mayBeJammed = true;
  }

  long leastUntilSuspect(String node) {
    return -most(node, each -> -each.suspectAfter().toNanos());
  }

  long leastUntilDown(String node) {
    return -most(node, each -> -each.downAfter().toNanos());
  }

  long mostUntilSuspect(String node) {
    return most(node, each -> each.suspectAfter().toNanos() + 3 * gain(each) + halfInterval(each));
  }

  /** A relayed member gains as much as the slowest link, which may have other settings. */
  long mostUntilDown(String node) {
    return most(
        node,
        each ->
            each.downAfter().toNanos()
                + 6 * Math.max(gain(each), gain(own.health()))
                + halfInterval(each));
  }

  /** Returns the most that another node may allow, whose channel this process does not know. */
  long mostUntilDownElsewhere(String node) {
    return mostUntilDown(node) + 6 * LONGEST_INTERVAL_NANOS;
  }

  /** Returns how late {@code self} may ping, to share packets. Links of leaves do not wait. */
  long pingDelay(String self, String node) {
    boolean follows =
        self.compareTo(node) > 0 && !own.leaf() && settings(node).contains(own.health());
    return follows ? own.health().pingInterval().toNanos() / 10 : 0;
  }

  private long halfInterval(HealthConfig health) {
    return (health.pingInterval().toNanos() + gain(health)) / 2;
  }

  /** Returns what the interval gains in a jam of the fullest channel that there has been. */
  private long gain(HealthConfig health) {
    if (!mayBeJammed || !own.comms().pacing()) {
      return 0;
    }
    long interval = health.pingInterval().toNanos();
    double pairs = mostLinks * (mostLinks + 1) / 2.0;
    double jammed =
        Math.max(3 * pairs * largestShare / SHARE_OF_PINGS * interval, JAM_INTERVAL_NANOS);
    return Math.max(0, Math.min((long) jammed, LONGEST_INTERVAL_NANOS) - interval);
  }

  private long most(String node, ToLongFunction<HealthConfig> time) {
    long most = Long.MIN_VALUE;
    for (HealthConfig each : settings(node)) {
      most = Math.max(most, time.applyAsLong(each));
    }
    return most;
  }

  private List<HealthConfig> settings(String node) {
    return ofLeaves.getOrDefault(node, ownOnly);
  }
}
