package dev.starling.discovery.gossip;

import dev.starling.erldist.bytes.BoundedMap;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.Map;

/**
 * Recognizes heartbeats that were reported a short time ago. A node of a large swarm receives
 * hundreds of them each second, and skips them without decoding them or checking their proof.
 */
final class RepeatedHeartbeats {
  /** Among fewer nodes, nothing is skipped, so that a node that restarts is dialed at once. */
  static final int MANY_NODES = 16;

  /** Leaves time for at least three more heartbeats before a report ends. */
  static final long SKIP_NANOS = SightingFilter.VALIDITY.toNanos() / 2;

  /** When each heartbeat was reported, oldest first. */
  private final Map<String, Long> reportedNanos = new BoundedMap<>(SightingFilter.MAX_NAMES, false);

  void reported(byte[] heartbeat, long nowNanos) {
    String key = key(heartbeat);
    reportedNanos.remove(key);
    reportedNanos.put(key, nowNanos);
  }

  boolean canSkip(byte[] heartbeat, long nowNanos) {
    Iterator<Long> oldest = reportedNanos.values().iterator();
    while (oldest.hasNext() && nowNanos - oldest.next() >= SKIP_NANOS) {
      oldest.remove();
    }
    return areMany() && reportedNanos.containsKey(key(heartbeat));
  }

  boolean areMany() {
    return reportedNanos.size() >= MANY_NODES;
  }

  private static String key(byte[] heartbeat) {
    return new String(heartbeat, StandardCharsets.ISO_8859_1);
  }
}
