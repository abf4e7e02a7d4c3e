package dev.starling.core.time;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;

/**
 * The clocks of some other nodes. Each is kept as the time that it showed when this process began,
 * so it runs on with the monotonic clock, whatever happens to this node's wall clock.
 */
final class PeerClocks {
  /** That is enough for a good median. The clock that was read longest ago makes room. */
  static final int MAX = 64;

  private record Clock(long millis, long toldMillis, long highestMillis) {}

  private final Map<String, Clock> byNode = new LinkedHashMap<>();

  /**
   * Notes what a node has told.
   *
   * @param cautious whether an earlier time counts only when it is told again, since a message that
   *     was held up looks like a clock that was set back
   */
  void put(String node, long millis, boolean cautious) {
    Clock last = byNode.remove(node);
    if (byNode.size() == MAX) {
      byNode.remove(byNode.keySet().iterator().next());
    }
    long believed = cautious && last != null ? Math.max(millis, last.toldMillis()) : millis;
    byNode.put(
        node,
        new Clock(
            believed, millis, last == null ? millis : Math.max(millis, last.highestMillis())));
  }

  void remove(String node) {
    byNode.remove(node);
  }

  void moveTo(PeerClocks other, String node) {
    Clock clock = byNode.remove(node);
    if (clock != null) {
      other.put(node, clock.millis(), false);
    }
  }

  boolean isEmpty() {
    return byNode.isEmpty();
  }

  boolean any(LongPredicate test) {
    return byNode.values().stream().anyMatch(clock -> test.test(clock.millis()));
  }

  boolean anyAfter(long millis) {
    for (Clock clock : byNode.values()) {
      if (clock.millis() > millis) {
        return true;
      }
    }
    return false;
  }

  Clocks addTo(Clocks clocks, LongPredicate counts) {
    for (Clock clock : byNode.values()) {
      if (counts.test(clock.millis())) {
        clocks.add(clock.millis());
      }
    }
    return clocks;
  }

  /**
   * Returns the highest reading of each dated clock, which the least delayed message has brought.
   */
  Clocks highest(LongPredicate dated) {
    Clocks clocks = new Clocks();
    byNode.values().stream().mapToLong(Clock::highestMillis).filter(dated).forEach(clocks::add);
    return clocks;
  }

  List<Map.Entry<String, Long>> all() {
    return byNode.entrySet().stream()
        .map(each -> Map.entry(each.getKey(), each.getValue().millis()))
        .toList();
  }
}
