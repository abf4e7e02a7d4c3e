package dev.starling.testkit.check;

import java.util.HashMap;
import java.util.Map;

/** The number of operations of each retired incarnation, at its first retirement by any node. */
final class RetiredOperations {
  private final Map<String, Long> through = new HashMap<>();
  private final Map<String, Long> counts = new HashMap<>();

  long through(String node) {
    return through.getOrDefault(node, Long.MIN_VALUE);
  }

  long count(String replica) {
    return counts.getOrDefault(replica, 0L);
  }

  /** Records the first retirement of all incarnations of a node up to the given one. */
  void retire(String node, long incarnation) {
    through.put(node, incarnation);
  }

  void count(String replica, long operations) {
    counts.put(replica, operations);
  }

  /** Returns the node of a replica that is written as {@code node#incarnation}. */
  static String nodeOf(String replica) {
    return replica.substring(0, replica.lastIndexOf('#'));
  }

  static long incarnationOf(String replica) {
    return Long.parseLong(replica.substring(replica.lastIndexOf('#') + 1));
  }
}
