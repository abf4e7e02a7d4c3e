package dev.starling.server.http.endpoint;

import dev.starling.core.api.SwarmEvent.MessageReceived;
import dev.starling.core.value.ValueMemory;
import dev.starling.erldist.bytes.BoundedQueue;
import dev.starling.erldist.bytes.MemoryBudget;
import java.util.Collections;
import java.util.List;

/**
 * Keeps the latest messages that this node received, bounded by number and memory. Does not keep a
 * message that alone exceeds the memory bound. Thread-safe.
 */
final class ReceivedMessages {
  static final int MAX_MESSAGES = 1_000;

  private final BoundedQueue<MessageReceived> last;

  /**
   * Creates an empty store.
   *
   * @param maxBytes memory bound for message bodies
   */
  ReceivedMessages(long maxBytes) {
    this.last = new BoundedQueue<>(MAX_MESSAGES, new MemoryBudget(maxBytes));
  }

  void add(MessageReceived message) {
    last.addLatest(message, ValueMemory.bytes(message.body()));
  }

  /** Returns all kept messages, newest first. */
  List<MessageReceived> all() {
    List<MessageReceived> all = last.items();
    Collections.reverse(all);
    return all;
  }
}
