package dev.starling.core.overlay;

import dev.starling.core.port.Now;
import java.util.function.Predicate;

/** Decides whether enough nodes have a write. */
public interface Majority {
  /**
   * Returns whether the members that {@code has} accepts are a majority.
   *
   * @param withSelf whether this node counts, too
   */
  boolean isMajority(Now now, boolean withSelf, Predicate<String> has);

  /** Returns whether the copy of an ordinary member can be part of a majority. */
  boolean counts(String member);

  /** Returns whether {@code has} accepts every Starling member that is not down. */
  boolean isEveryMember(Now now, Predicate<String> has);

  /** A connected node has turned out to be a Starling node that shares the state. */
  void memberConnected(Now now, String node);
}
