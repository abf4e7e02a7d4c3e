package dev.starling.core.port;

import dev.starling.core.api.SwarmEvent;
import dev.starling.core.message.Message;

/**
 * What a node tells its parts about connections and members, in the order of the list in {@code
 * SwarmCore}. A part overrides what concerns it.
 */
public interface PeerListener extends HealthListener {
  /** A connection was established. The peer is not a member yet, and its kind is not known. */
  default void handleConnected(Now now, ConnectedPeer peer) {}

  /** A connected node became a member. */
  default void handleJoined(String node) {}

  /** A member has answered a ping without a hello for messages, so it is a plain BEAM node. */
  default void handleBeamNode(Now now, ConnectedPeer peer) {}

  /** A member has sent a hello. It sends another one whenever its content changes. */
  default void handleGreeted(Now now, Greeting greeting) {}

  /** A message was dropped, because its sender lacks the right for it. */
  default void handleRefused(String from, Message message) {}

  /**
   * A node runs, but its cookie, certificates, swarm name or rights keep it apart from this one.
   *
   * @param reason the cause, in a few words
   */
  default void handleIncompatible(String node, String reason) {}

  /** A message with shared state could not be read. It will not be sent again. */
  default void handleLost(Now now, String from) {}

  /** A member says that it leaves. Its connection ends next. */
  default void handleFarewell(Now now, String node) {}

  /** A connection ended, whichever side closed it. The peer may never have sent a hello. */
  default void handleDisconnected(Now now, String node) {}

  /** Tells why a node has no session, once all protocols know that its connection has ended. */
  default void handleEnded(Now now, String node, Ending ending) {}

  /** A member came up, changed its status, went down or was forgotten during the current input. */
  default void handleMemberChanged(Now now, SwarmEvent event) {}

  /** The rights of members have changed. */
  default void handleRightsChanged() {}

  /**
   * This node leaves. Protocols are told in reverse order, so each can still use those before it.
   * Neither {@link Protocol#settle} nor {@link Timed#advance} is called afterwards.
   */
  default void handleLeave(Now now) {}

  /**
   * The JVM is about to end without closing this node, which has handed over. A protocol stores now
   * what it would store in {@link #handleLeave}, but keeps working for the program's other hooks.
   */
  default void handleExit(Now now) {}
}
