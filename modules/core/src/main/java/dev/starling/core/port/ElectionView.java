package dev.starling.core.port;

import dev.starling.core.api.Voters;
import java.util.List;
import java.util.function.Predicate;

/**
 * What any protocol may read about the election. Those that are created before it get a {@code
 * Supplier} of this view.
 */
public interface ElectionView {
  /** Returns whether this node is the commander, or has won a term and waits to become it. */
  boolean leads();

  /** Returns whether this node takes part in votes. */
  boolean votes();

  /** Returns the names of the voters; empty unless they are a fixed set. */
  List<String> voterNames();

  /** The same as other members announce them, for an observer that has no quorum of its own. */
  default List<String> announcedVoterNames() {
    return List.of();
  }

  /**
   * Returns whether some nodes, however many, are no majority as long as this node knows no set of
   * voters. That is so if none of them could command without such a set.
   *
   * @param has whether a node is among them; also asked for this node
   */
  default boolean needsVoters(Predicate<String> has) {
    return false;
  }

  /** Returns the voters as users see them. */
  Voters voters();
}
