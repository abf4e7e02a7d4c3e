package dev.starling.testkit.world;

import dev.starling.core.api.SwarmEvent;
import dev.starling.core.message.Message;

/**
 * Observes one simulated process. Methods may throw {@link AssertionError} if it violates a rule.
 */
public interface Observer {
  /** Called before the core handles an input. */
  default void beforeInput(CoreInput input) {}

  /** Called after the core has handled an input. */
  default void afterInput() {}

  /** Called when a connection opens at this end. */
  default void connected(String node, boolean visible) {}

  /** Called when a connection is closed at this process. */
  default void disconnected(String node) {}

  /** Called before the core handles the answer of a plain Erlang node to a ping. */
  default void answered(String node) {}

  /** Called when a packet brings bytes, which may be only a part of a message. */
  default void bytesReceived(String from) {}

  /** Called before the core handles a message. */
  default void messageReceived(String from, Message message) {}

  /** Called when the core sends a message. */
  default void messageSent(String to, Message message) {}

  /** Called when the monitor pings a node that it considers a plain Erlang node. */
  default void pinged(String node) {}

  /** Called when the core emits an event. */
  default void eventEmitted(SwarmEvent event) {}

  /** Returns whether it takes a message to handlers of its own, and reports their outcome. */
  default boolean keeps(SwarmEvent.MessageReceived message) {
    return false;
  }

  /** Called when the application has handled a message. */
  default void messageHandled(SwarmEvent.MessageReceived message) {}

  /** Called once per second of virtual time while the process is not suspended. */
  default void checkEachSecond() {}

  /** Called when the process has ended. */
  default void died() {}
}
