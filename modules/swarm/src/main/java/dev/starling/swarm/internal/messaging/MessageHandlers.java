package dev.starling.swarm.internal.messaging;

import dev.starling.core.api.SwarmEvent.MessageReceived;
import dev.starling.erldist.internal.LogLimiter;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The handlers that the program has given to {@code onMessage}. Immutable. */
final class MessageHandlers {
  private final List<Consumer<MessageReceived>> all;
  private final LogLimiter failures;

  MessageHandlers(List<Consumer<MessageReceived>> all, LogLimiter failures) {
    this.all = all;
    this.failures = failures;
  }

  MessageHandlers with(Consumer<MessageReceived> handler) {
    return new MessageHandlers(Stream.concat(all.stream(), Stream.of(handler)).toList(), failures);
  }

  MessageHandlers without(Consumer<MessageReceived> handler) {
    return new MessageHandlers(
        all.stream().filter(other -> !other.equals(handler)).toList(), failures);
  }

  /** Returns that handler alone; none if it was removed. */
  MessageHandlers only(Consumer<MessageReceived> handler) {
    return new MessageHandlers(all.stream().filter(handler::equals).toList(), failures);
  }

  int size() {
    return all.size();
  }

  boolean isEmpty() {
    return all.isEmpty();
  }

  /** Calls each handler. Returns what one has thrown; null if all have returned. */
  @Nullable Throwable call(MessageReceived message) {
    Throwable thrown = null;
    for (Consumer<MessageReceived> handler : all) {
      try {
        handler.accept(message);
      } catch (Throwable t) {
        thrown = t;
        failures.logFailure(
            "a message handler threw an exception for a message from " + message.from(), t);
      }
    }
    return thrown;
  }
}
