package dev.starling.core.overlay.peer;

import dev.starling.core.message.Message;
import dev.starling.core.port.Now;
import dev.starling.core.port.ProtocolEffects;

/** What the overlay does to the outside. */
public interface OverlayOutput extends ProtocolEffects {
  /**
   * There are messages for a member. From now on, the implementation calls {@code
   * TacticalOverlay.poll} whenever the link has room, until that returns null.
   *
   * @param bulk whether they may yield to all other traffic
   */
  void wake(String node, boolean bulk);

  /** Sends a small message that may wait for other traffic to that member. */
  void sendLater(String node, Message message);

  /** Returns whether the link to a member shares a crowded channel. */
  boolean isCrowded(String node);

  /** Returns whether the overlay is told of pings, with which its regular states can travel. */
  boolean pings();

  /** Returns the round trip to a connected member without queues; 0 if it is not known. */
  long roundTripNanos(String node);

  /**
   * Another member knows a higher incarnation of this node than its own. The implementation calls
   * {@code TacticalOverlay.handleIncarnationChanged} before it returns, or ignores the report.
   */
  void higherIncarnationSeen(Now now, long incarnation);
}
