package dev.starling.core.port;

import dev.starling.core.message.Message;

/** Is shown each message of one connection, for diagnosis. It has no effect on the node. */
public interface MessageTap {
  MessageTap NONE = new MessageTap() {};

  /** A message begins to leave, in the form that the peer reads. */
  default void sent(Message message) {}

  /** A message has arrived. The rights of its sender are not checked yet. */
  default void received(Message message) {}
}
