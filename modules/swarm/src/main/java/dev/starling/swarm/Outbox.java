package dev.starling.swarm;

import dev.starling.core.api.OutboxException;
import dev.starling.core.api.OutboxMessage;
import dev.starling.core.api.Value;
import dev.starling.swarm.internal.host.Conversions;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Messages that wait in the data directory until their receiver has handled them. They outlast
 * restarts and power cuts of both nodes.
 *
 * <pre>{@code
 * String id = swarm.outbox().send("truck7@fleet", "return", Duration.ofHours(24))
 *     .toCompletableFuture().join();
 * swarm.outbox().outcome(id).ifPresent(message -> System.out.println(message.state()));
 * }</pre>
 *
 * <p>The receiver gets them in order, as critical messages, at its {@linkplain Comms#onMessage
 * handlers}. A repeat is marked as {@linkplain
 * dev.starling.core.api.SwarmEvent.MessageReceived#redelivered redelivered}. Messages of {@link
 * Comms#send} can overtake them. Reads come from memory. During a stream of messages, one may wait
 * for a sync, for at most 250 ms. No further one does until the program has not read for a minute.
 */
public interface Outbox {
  /** The longest lifetime of a message. */
  Duration MAX_LIFETIME = Duration.ofDays(90);

  /**
   * Stores a message for a node, which need not be running or known.
   *
   * <p>With a pattern such as {@code base@*}, it is for any one node that matches and is neither a
   * leaf nor a BEAM node. If that node fails, another one gets it, so both may handle it, even at
   * the same time. It is therefore always marked as redelivered; see {@link Comms#storedId}.
   *
   * @param node the full node name, {@code name@host}, in which each {@code *} stands for any
   *     characters
   * @param lifetime 1 ms to {@link #MAX_LIFETIME}. The pause of a virtual machine may not count
   * @return the id of the message, once it is on the disk; fails with an {@link OutboxException}.
   *     It may be delivered nevertheless only after {@link OutboxException.Reason#UNCERTAIN}, or if
   *     the node has ended meanwhile
   * @throws IllegalArgumentException if {@code node} or {@code lifetime} is not usable
   */
  CompletionStage<String> send(String node, Value message, Duration lifetime);

  /**
   * Like {@link #send(String, Value, Duration)}, but safe to repeat after any failure. A repeat
   * with the same idempotency key stores nothing and returns the first id, for as long as its
   * {@link #outcome} is readable, also after a restart. The message keeps its first lifetime.
   *
   * <p>Each node has its own keys, and the receiver does not see them. If a key is refused, the
   * error names the first message, which remains stored.
   *
   * @param key 1 to 255 printable ASCII characters, without a space at either end
   * @return fails with {@link OutboxException.Reason#BAD_VALUE} if the key belongs to a message
   *     with another receiver or body
   * @throws IllegalArgumentException if {@code node}, {@code lifetime} or {@code key} is not usable
   */
  CompletionStage<String> send(String node, Value message, Duration lifetime, String key);

  /**
   * Same as {@link #send(String, Value, Duration)} for an object, such as a record or a {@code
   * Map}. It is converted as in {@link Comms#send(String, Object, dev.starling.core.api.Priority)}.
   *
   * @throws dev.starling.core.api.ValueException if {@link Value#from(Object)} cannot convert it
   */
  default CompletionStage<String> send(String node, Object message, Duration lifetime) {
    return send(node, Conversions.toValue(Objects.requireNonNull(message, "message")), lifetime);
  }

  /**
   * Same as {@link #send(String, Value, Duration, String)} for an object, as in {@link
   * #send(String, Object, Duration)}. A repeat is compared with the first message by {@link
   * Value#from(Object)}, so subtypes with equal components count as the same body.
   *
   * <p>A codec can add the key <code>&#64;type</code>, which is compared, too. So the repeat of a
   * program that has other subtypes can be refused.
   *
   * @throws dev.starling.core.api.ValueException if {@link Value#from(Object)} cannot convert it
   */
  default CompletionStage<String> send(String node, Object message, Duration lifetime, String key) {
    return send(
        node, Conversions.toValue(Objects.requireNonNull(message, "message")), lifetime, key);
  }

  /** Returns the messages that have no outcome yet, the oldest first. */
  default List<OutboxMessage> pending() {
    return pending(Integer.MAX_VALUE);
  }

  /** Returns the oldest {@code limit} of the {@linkplain #pending() pending} messages. */
  List<OutboxMessage> pending(int limit);

  /**
   * Returns a message with its state, which may be pending. Empty if the id is unknown, or its
   * outcome is no longer among the last 100,000. A heap below 200 MiB keeps fewer.
   */
  Optional<OutboxMessage> outcome(String id);

  /**
   * Stops sending a message. If it has left already, it {@linkplain OutboxMessage#mayHaveArrived
   * may have arrived}, until the receiver tells more. A message that has ended stays as it is.
   *
   * @return the {@link #outcome}, once it is on the disk; fails with an {@link OutboxException}
   */
  CompletionStage<Optional<OutboxMessage>> cancel(String id);
}
