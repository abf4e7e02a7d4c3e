package dev.starling.core.port;

import dev.starling.core.api.SwarmEvent;
import dev.starling.core.message.Message;

/** The effects that every protocol of the core can have. */
public interface ProtocolEffects {
  /** Sends a message to a member. It is dropped if there is no connection. */
  void send(String node, Message message);

  /** Reports an event to the listeners of this node. */
  void emit(SwarmEvent event);
}
