package dev.starling.swarm.internal.host;

import dev.starling.core.api.OutboxMessage;
import dev.starling.core.api.Value;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Implemented by the outbox of a node. Thread-safe. */
public interface OutboxListing {
  /** Returns whether the node has a data directory, without which it stores no message. */
  boolean isEnabled();

  /** Accepts all further messages, and neither stores nor sends them. For a step of a build. */
  void discardMessages();

  /** Returns how many messages are pending for each receiver that has any. */
  Map<String, Long> pendingByReceiver();

  /** Returns the message with exactly this idempotency key, whatever its state. */
  Optional<OutboxMessage> withKey(String key);

  /**
   * Reads bodies from the disk, and changes nothing. Those of ended or damaged messages are
   * missing.
   *
   * @return the bodies by id; fails if too many calls wait for the disk, and never completes once
   *     the node has ended
   */
  CompletableFuture<Map<String, Value>> bodies(List<String> ids);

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

  /**
   * Returns the pending messages, and then all whose outcome is kept. One that ends meanwhile may
   * be among both.
   */
  Stream<OutboxMessage> all();
}
