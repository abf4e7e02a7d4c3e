package dev.starling.swarm.internal.host;

import dev.starling.core.api.OutboxMessage;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Implemented by the outbox of a node. Thread-safe. */
public interface OutboxListing {
  /** Returns why the receiver keeps failing on a pending message; null if it does not. */
  @Nullable String whyBlocked(OutboxMessage message);

  /**
   * Returns the messages in a state, in the order in which they were accepted or have ended. The
   * stream reads a few at a time, and has each message once that keeps this state meanwhile.
   *
   * @param after the id of the last message of an earlier call; null for all
   * @throws IllegalArgumentException if the list cannot continue after that id
   */
  Stream<OutboxMessage> list(OutboxMessage.State state, @Nullable String after);
}
