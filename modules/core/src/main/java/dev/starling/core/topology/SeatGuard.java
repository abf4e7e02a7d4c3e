package dev.starling.core.topology;

import dev.starling.core.message.VoterSet;
import dev.starling.core.port.Now;
import java.util.function.Predicate;

/** Holds back a change of the voters until the disks of the next set have the confirmed writes. */
public interface SeatGuard {
  /** For a node without {@code durableAcks}. */
  SeatGuard NONE = new SeatGuard() {};

  /**
   * One change of the voters.
   *
   * @param informed whether the holder of a seat is connected under the name on that seat, and has
   *     stored the present set
   */
  record Step(VoterSet present, VoterSet next, Predicate<VoterSet.Seat> informed) {}

  /** Returns whether this node lets changes wait for data. */
  default boolean isActive() {
    return false;
  }

  /** Returns whether the commander may take the step that it plans. If not, it waits for that. */
  default boolean await(Now now, Step step) {
    return true;
  }

  /** Returns whether the commander could take this step in place of the one that it awaits. */
  default boolean allowsInstead(Now now, Step step) {
    return false;
  }

  /** Returns whether the present wait is longer than a swarm needs in which nobody lags. */
  default boolean isOverdue(Now now) {
    return false;
  }

  /** Returns whether a member has held up one of the steps since {@link #handleSettled}. */
  default boolean lags(String node) {
    return false;
  }

  /** The commander has taken a step. */
  default void handleChanged() {}

  /** The commander plans no step. */
  default void handleSettled() {}
}
