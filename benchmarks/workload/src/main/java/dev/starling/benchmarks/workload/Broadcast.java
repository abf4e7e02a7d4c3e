package dev.starling.benchmarks.workload;

import java.util.function.Consumer;

/**
 * A topic that three processes subscribe to, by one of the compared libraries. All its sockets are
 * bound to 127.0.0.1. Thread-safe.
 */
public interface Broadcast {
  /**
   * Starts this node. Returns when it is connected to all others, and subscribes.
   *
   * @param inbox receives all messages, also those of this node
   */
  void start(StateSettings settings, Consumer<String> inbox) throws Exception;

  /** Sends a message to all three nodes. */
  void publish(String message) throws Exception;
}
