package dev.starling.core.view;

import dev.starling.core.dial.DialSelection;
import dev.starling.core.port.Now;

/**
 * Decides when to dial a discovered node that is not a neighbor. Usually its record arrives first,
 * and no dial is needed. Otherwise it is a BEAM node, has another configuration, or is cut off.
 */
final class StrangerDials {
  private static final long RECORD_WAIT_NANOS = 3_000_000_000L;
  private static final int SPEED_UP = 4;

  private final DialSelection selection;

  /**
   * Starts low, because records are also late in an overloaded swarm, and dials add to its load.
   */
  private int dialsPerSecond = 1;

  StrangerDials(DialSelection selection) {
    this.selection = selection;
  }

  /** A member that uses partial views has connected, so more records may follow. */
  void slowDown() {
    dialsPerSecond = 1;
  }

  /** Called once a second while the swarm does not grow. */
  void dialOverdue(Now now) {
    boolean keepsUp = !selection.isDialingStrangers();
    if (selection.dialDeferred(now, RECORD_WAIT_NANOS, dialsPerSecond) < dialsPerSecond) {
      slowDown();
    } else if (keepsUp) {
      dialsPerSecond *= SPEED_UP;
    }
  }
}
