package dev.starling.core.monitor;

import dev.starling.core.port.Now;

/** Is told how much room the links of this node have for dials. */
public interface ChannelListener {
  /** Pings take seconds, although the other hosts answer. */
  void handleJam(Now now);

  /** Most links are wide and have room. */
  void handleRoom();

  /**
   * Tells what most links are like.
   *
   * @param stretched whether their pings are slowed down
   * @param shared whether they seem to share one narrow channel
   */
  void handleLinks(boolean stretched, boolean shared);

  /** Returns whether dials are being held back because of a jam. */
  boolean isBackingOff(Now now);
}
