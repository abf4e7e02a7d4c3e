package dev.starling.core.overlay;

import dev.starling.core.port.Now;
import java.util.function.Predicate;

/** Decides whether enough nodes have a write. By default, they never do. */
public interface Majority {
  /**
   * Returns whether the members that {@code has} accepts are a majority.
   *
   * @param withSelf whether this node counts, too
   */
  default boolean isMajority(Now now, boolean withSelf, Predicate<String> has) {
    return false;
  }

  /** Returns whether the copy of an ordinary member can be part of a majority. */
  default boolean counts(String member) {
    return true;
  }

  /** Returns whether {@code has} accepts every Starling member that is not down. */
  default boolean isEveryMember(Now now, Predicate<String> has) {
    return false;
  }

  /** A connected node has turned out to be a Starling node that shares the state. */
  default void memberConnected(Now now, String node) {}
}
