package dev.starling.core.link;

import dev.starling.core.message.Lane;
import org.jspecify.annotations.Nullable;

/**
 * Knows which lanes of a link have something to send, and whose turn it is: the most important one,
 * with two exceptions. Shared data get an eighth of the bytes under any flood, so that they
 * converge. And since there is always a newer position, fresh data leave a quarter to the lanes
 * below them.
 */
final class Turns {
  private static final Lane[] LANES = Lane.values();
  private static final int STATE = bit(Lane.STATE);
  private static final int BELOW_STATE = bit(Lane.NORMAL) | bit(Lane.LOW);

  private int waiting;
  private boolean bulk;

  /** Bytes that shared data, and the lanes below them, may send out of turn. */
  private long owedToState;

  private long owedToLower;

  private static int bit(Lane lane) {
    return 1 << lane.number();
  }

  void add(Lane lane) {
    waiting |= bit(lane);
  }

  void remove(Lane lane) {
    waiting &= ~bit(lane);
  }

  /** Sets whether shared data catch up, and so rank last. */
  void setBulk(boolean next) {
    bulk = next;
  }

  boolean isEmpty() {
    return waiting == 0;
  }

  boolean contains(Lane lane) {
    return (waiting & bit(lane)) != 0;
  }

  /** Returns the lane that may use the room in the window; null if none waits. */
  @Nullable Lane next() {
    if (waiting == 0) {
      return null;
    }
    Lane first = LANES[Integer.numberOfTrailingZeros(waiting)];
    if (!first.isControl() && contains(Lane.STATE) && owedToState > 0) {
      return Lane.STATE;
    }
    if (first == Lane.STATE && (waiting & BELOW_STATE) != 0 && (bulk || owedToLower > 0)) {
      return LANES[Integer.numberOfTrailingZeros(waiting & BELOW_STATE)];
    }
    return first;
  }

  /** A lane has had its turn. A debt ends when its creditor has nothing to send. */
  void wrote(Lane lane, long bytes) {
    if (lane == Lane.STATE) {
      owedToState = Math.max(owedToState, 0) - bytes;
      owedToLower = (waiting & BELOW_STATE) == 0 ? 0 : owedToLower + bytes / 3;
    } else {
      owedToState = (waiting & STATE) == 0 ? 0 : owedToState + bytes / 7;
      if ((bit(lane) & BELOW_STATE) != 0) {
        owedToLower = Math.max(owedToLower, 0) - bytes;
      }
    }
  }
}
