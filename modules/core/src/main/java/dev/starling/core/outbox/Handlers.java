package dev.starling.core.outbox;

import dev.starling.core.api.SwarmEvent;

/** The message handlers of a node, which run on other threads. */
public interface Handlers {
  /** Those of a node that takes no messages. */
  Handlers NONE =
      new Handlers() {
        @Override
        public void offer(SwarmEvent.MessageReceived message, long deadlineNanos) {}

        @Override
        public void withdraw(long number) {}
      };

  /**
   * Queues a message. Its verdict is a later input, {@link OutboxManager#handleVerdict}.
   *
   * @param deadlineNanos from when on no handler may start, by {@code Now.elapsedNanos}
   */
  void offer(SwarmEvent.MessageReceived message, long deadlineNanos);

  /** No handler may start for the message with that number. Its verdict still follows. */
  void withdraw(long number);
}
