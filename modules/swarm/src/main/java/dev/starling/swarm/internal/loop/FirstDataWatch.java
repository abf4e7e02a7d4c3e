package dev.starling.swarm.internal.loop;

import dev.starling.core.SwarmCore;
import dev.starling.core.port.Now;
import dev.starling.swarm.internal.host.FirstData;

/** Follows the {@link FirstData} of a node on its event loop. Any thread may read the result. */
final class FirstDataWatch {
  private boolean beganEmpty;

  /** Whether the node searches, and has met nobody so far. */
  private volatile boolean isAlone;

  private volatile FirstData phase = FirstData.PRESENT;

  FirstData phase() {
    return phase;
  }

  /** The node starts without data. */
  void beginEmpty() {
    beganEmpty = true;
    isAlone = true;
    phase = FirstData.SEARCHING;
  }

  /** Call this once readers see what an input has changed. */
  void afterInput(SwarmCore core, Now now) {
    if (beganEmpty && core.lifecycle().lacksData()) {
      boolean searches = !core.topology().participation(now).hasSearched();
      isAlone = searches && !core.overlay().hasMembers();
      if (isAlone && core.lifecycle().isLeaving()) {
        phase = FirstData.PRESENT;
      } else {
        phase = searches ? FirstData.SEARCHING : FirstData.AWAITED;
      }
    } else if (phase != FirstData.PRESENT) {
      phase = FirstData.PRESENT;
    }
  }

  /**
   * The node has ended. If it was still alone in its search, it counts as the first, as does one
   * that leaves. Otherwise a short program could not save its own data when it stops.
   */
  void close() {
    if (isAlone) {
      phase = FirstData.PRESENT;
    }
  }
}
