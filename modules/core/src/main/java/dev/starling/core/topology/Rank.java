package dev.starling.core.topology;

/**
 * A node's place in the order of candidates; the lowest comes first.
 *
 * @param tier 0 for a node promoted to commander, 2 for one assigned as wingmate, 1 for others
 * @param slow whether it cannot keep its timers. Counts only where a commander keeps its term when
 *     the order changes
 */
record Rank(int tier, boolean slow, long birth, String node, long incarnation)
    implements Comparable<Rank> {
  @Override
  public int compareTo(Rank other) {
    int order = Integer.compare(tier, other.tier);
    order = order != 0 ? order : Boolean.compare(slow, other.slow);
    order = order != 0 ? order : Long.compare(birth, other.birth);
    order = order != 0 ? order : node.compareTo(other.node);
    return order != 0 ? order : Long.compare(incarnation, other.incarnation);
  }

  boolean isBefore(Rank other) {
    return compareTo(other) < 0;
  }
}
