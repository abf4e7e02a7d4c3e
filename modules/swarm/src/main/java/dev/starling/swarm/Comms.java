package dev.starling.swarm;

import dev.starling.core.api.Link;
import dev.starling.core.api.LinkQuality;
import dev.starling.core.api.LinkTraffic;
import dev.starling.core.api.MessageCounts;
import dev.starling.core.api.Priority;
import dev.starling.core.api.SwarmEvent.MessageReceived;
import dev.starling.core.api.Value;
import dev.starling.swarm.internal.host.Conversions;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends messages to other nodes and receives theirs. Low priorities are dropped on slow links, see
 * {@link Priority}; {@code docs/internals/protocols/comms.md} has the details.
 *
 * <pre>{@code
 * swarm.comms().onMessage(message ->
 *     System.out.println(message.from() + ": " + message.body().as(String.class)));
 * Dispatch dispatch = swarm.comms().send("ops@10.0.0.6", "landing", Priority.CRITICAL);
 * dispatch.completion().thenAccept(outcome -> System.out.println(outcome.kind()));
 * }</pre>
 *
 * <p>Critical messages are retried until the handlers of the receiver have returned or {@link
 * SwarmBuilder#criticalDeadline} has passed. A Starling node receives them in order, and once
 * unless it restarts; after a restart, messages that it may have received before are marked as
 * {@linkplain MessageReceived#redelivered redelivered}. All other messages are delivered at most
 * once. A message of any priority to a node that this one has never heard of is rejected at once.
 *
 * <p>A BEAM node without Starling receives {@code {swarm_msg, Message}} at the registered name
 * {@code swarm_comms}, and can send the same to this node. Reads never block.
 */
public interface Comms {
  /** Sends a message to a node, which may be this one. */
  Dispatch send(String node, Value message, Priority priority);

  /**
   * Sends a message that is of no use after some time, such as a position. If it cannot leave
   * within its lifetime, it is dropped as {@link dev.starling.core.api.SendOutcome.Reason#EXPIRED},
   * and leaves the link to newer messages. Relays drop it as well. So does the receiver, although
   * the outcome was {@code SENT}, if an outage has delayed it by about 2 s more than its lifetime.
   * It may pass earlier publications behind which it would expire, but no direct message to the
   * same node.
   *
   * @throws IllegalArgumentException if the lifetime is not positive, or the priority is {@link
   *     Priority#CRITICAL}, whose messages have {@link SwarmBuilder#criticalDeadline} instead
   */
  Dispatch send(String node, Value message, Priority priority, Duration lifetime);

  /**
   * Same as {@link #send(String, Value, Priority)} for an object, such as a record or a {@code
   * Map}.
   *
   * <p>It is converted as by {@link Value#from(Object)}, except that a record gets the key <code>
   * &#64;type</code> if another subtype of its sealed interface also fits its components, or if all
   * of them are optional. So a receiver that lacks this subtype refuses it, as long as the sender
   * keeps the older subtypes as they are.
   *
   * @throws dev.starling.core.api.ValueException if {@link Value#from(Object)} cannot convert it
   */
  default Dispatch send(String node, Object message, Priority priority) {
    return send(node, Conversions.toValue(Objects.requireNonNull(message, "message")), priority);
  }

  /**
   * Same as {@link #send(String, Value, Priority, Duration)} for an object, such as a record or a
   * {@code Map}.
   *
   * @throws dev.starling.core.api.ValueException if {@link Value#from(Object)} cannot convert it
   */
  default Dispatch send(String node, Object message, Priority priority, Duration lifetime) {
    return send(
        node, Conversions.toValue(Objects.requireNonNull(message, "message")), priority, lifetime);
  }

  /**
   * Returns the quality of the link to a node; {@link LinkQuality#DISCONNECTED} if it is unknown.
   */
  LinkQuality quality(String node);

  /** Returns all links, ordered by node name. */
  List<Link> links();

  /** Returns the rate and the queue delay of each connection, ordered by node name. */
  List<LinkTraffic> traffic();

  /** Returns how many messages of a priority this node has sent, dropped and queued. */
  MessageCounts counts(Priority priority);

  /**
   * Calls {@code handler} for every message from now on: one at a time, critical messages first, on
   * {@link SwarmBuilder#listenerExecutor}. A critical message is acknowledged when all handlers
   * have returned. If one throws, the sender gets {@link
   * dev.starling.core.api.SendOutcome.Reason#HANDLER_FAILED}, or a stored message {@linkplain
   * SwarmBuilder#redeliverOnFailure comes again}. While the node stops, an exception leaves the
   * message to the next process. Messages of one priority keep the order of their arrival, unless
   * the handlers are overloaded. If there is no handler, critical messages wait for one until
   * {@link SwarmBuilder#criticalDeadline} has passed; others are dropped.
   */
  Subscription onMessage(Consumer<? super MessageReceived> handler);

  /**
   * Returns the neighbor that has relayed a message to this node; null if its sender has handed it
   * over itself. TLS proves only the name of that neighbor, and {@code from} is what it claims.
   */
  static @Nullable String via(MessageReceived message) {
    return message.via();
  }

  /**
   * Returns the id that {@link Outbox#send} has returned for a message; null if it is not from an
   * outbox. It is the same at each delivery and on each node. The sender chooses it, so use it
   * together with {@code from} to recognize a repeat.
   */
  static @Nullable String storedId(MessageReceived message) {
    return message.storedId();
  }
}
