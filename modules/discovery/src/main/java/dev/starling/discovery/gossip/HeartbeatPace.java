package dev.starling.discovery.gossip;

import dev.starling.erldist.bytes.BoundedMap;
import java.util.Arrays;
import java.util.Map;

/**
 * Lets the pause between the heartbeats of a node grow with the swarm, since every node has to read
 * each of them. A new node is still found at once, by its first heartbeat. Not thread-safe.
 *
 * <p>Source: the report interval of RTCP, RFC 3550, section 6.2.
 */
final class HeartbeatPace {
  /** Up to this number of other nodes, no heartbeat is skipped. */
  static final int FEW_SENDERS = 32;

  /**
   * The number of heartbeats per second that a large swarm sends, until the pause is at its limit.
   */
  static final int PER_SECOND = 16;

  static final long MAX_PAUSE_NANOS = 60_000_000_000L;
  static final long FORGET_NANOS = 3 * MAX_PAUSE_NANOS;

  /** A sender counts from its second heartbeat on, so that a flood of names silences nobody. */
  private record Sender(long heardNanos, boolean counts) {}

  /** The key is the hash of the heartbeat, since a node always sends the same bytes. */
  private final Map<Integer, Sender> senders = new BoundedMap<>(SightingFilter.MAX_NAMES, true);

  private boolean nextRequired;

  /** A valid heartbeat of another node has arrived. */
  void handleReceived(byte[] heartbeat, long nowNanos) {
    Integer hash = Arrays.hashCode(heartbeat);
    senders.put(hash, new Sender(nowNanos, senders.containsKey(hash)));
  }

  /** Forces the next heartbeat, for a new BEAM node or a new network interface. */
  void requireNext() {
    nextRequired = true;
  }

  /** Returns whether to send a heartbeat that is due, given the time of the last one. */
  boolean trySend(long lastNanos, long nowNanos) {
    senders.values().removeIf(sender -> nowNanos - sender.heardNanos() >= FORGET_NANOS);
    boolean sends = nextRequired || nowNanos - lastNanos >= pauseNanos();
    nextRequired = false;
    return sends;
  }

  private long pauseNanos() {
    long count = 0;
    for (Sender sender : senders.values()) {
      count += sender.counts() ? 1 : 0;
    }
    return count <= FEW_SENDERS ? 0 : Math.min(count * 1_000_000_000 / PER_SECOND, MAX_PAUSE_NANOS);
  }
}
