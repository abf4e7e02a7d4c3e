package dev.starling.swarm;

import dev.starling.core.api.Priority;
import java.time.Duration;
import java.util.SortedSet;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * A named channel from any node to the nodes that subscribe to it, which may include the publisher.
 * Nothing is stored: a subscriber receives what is published while it subscribes.
 *
 * <pre>{@code
 * Topic<String> evictions = swarm.topic("evictions", String.class);
 * evictions.subscribe(key -> System.out.println("evict " + key));
 * evictions.publish("ACME");
 * }</pre>
 *
 * <p>A subscriber receives each message at most once. Messages of one publisher with one {@link
 * Priority} arrive in order; a higher priority may overtake a lower one.
 *
 * <p>Each subscription has its own queue, and its handler gets one message at a time on {@link
 * SwarmBuilder#listenerExecutor}. A slow one delays nobody else. It misses messages while 100,000
 * wait for it, or while they exceed its part of {@link SwarmBuilder#bufferMemory}.
 *
 * <p>A subscription is for one exact name, and the node logs a warning if that looks like a
 * pattern, such as {@code alarms/*}. To hear many publishers, let them all use one topic, and
 * {@link #listen}. Messages of one priority reach a subscriber in the order of their arrival,
 * unless it is overloaded.
 *
 * <p>In a partition, critical messages wait until {@link SwarmBuilder#criticalDeadline}. A node
 * that closes lets the messages of a burst leave first. If nodes have rights, publishers and
 * subscribers need {@code send} or {@code send-own}, and restricted leaves a grant.
 *
 * <p>The command {@code starling topic} and the HTTP API use the same topics.
 */
public interface Topic<T> {
  /** Returns the name of this topic. */
  String name();

  /** Same as {@link #publish(Object, Priority)} with {@link Priority#HIGH}. */
  default CompletionStage<Receipt> publish(T value) {
    return publish(value, Priority.HIGH);
  }

  /**
   * Sends a value to each node that subscribes. Returns at once, unless the calling thread
   * publishes faster than a healthy link can follow.
   *
   * @return completes when the outcome is final for each of these nodes. Fails with a {@link
   *     TopicException}, which is also logged, if this node lacks the right to send, and with a
   *     {@link SwarmException} if an internal error interrupts the sending
   * @throws TopicException if the value exceeds 1,023 KiB or 31 levels, or contains text that is
   *     not valid Unicode
   * @throws dev.starling.core.api.ValueException if the value cannot be converted
   */
  CompletionStage<Receipt> publish(T value, Priority priority);

  /**
   * Same as {@link #publish(Object, Priority)}, but completes at the latest when {@code timeout}
   * has passed since the message was sent. Without it, a node that does not answer delays the
   * receipt of a critical message until {@link SwarmBuilder#criticalDeadline}. The message is not
   * withdrawn, and may still reach that node.
   *
   * <p>Unless the message is critical, this receipt does not wait for a node that has been silent
   * for a second. Use this form if the caller waits for each receipt.
   */
  CompletionStage<Receipt> publish(T value, Priority priority, Duration timeout);

  /**
   * Returns a view of this topic whose publications are of no use after some time. A copy that
   * cannot leave for a node within its lifetime is dropped, and counts there as missed. So does one
   * that an outage has delayed by about 2 s more than its lifetime. A copy may pass direct messages
   * and other topics behind which it would expire. Publishing through this view never waits for a
   * link, and refuses {@link Priority#CRITICAL} with an {@link IllegalArgumentException}.
   *
   * @throws IllegalArgumentException if the lifetime is not positive
   */
  Topic<T> withLifetime(Duration lifetime);

  /**
   * Same as {@link #subscribe(Consumer, Consumer)}, and only logs and counts the missed messages.
   */
  default Subscription subscribe(Consumer<? super T> handler) {
    return subscribe(handler, missed -> {});
  }

  /**
   * Calls {@code handler} with each value, and {@code missed} in place of messages that it cannot
   * get. Waits until the members know the subscription, so that it gets what any of them publishes
   * after this call. Waits at most 5 s for a member that does not answer.
   *
   * @throws TopicException if this node lacks the right to send, or has 1,024 subscriptions
   * @throws SwarmException if the swarm is closed
   */
  Subscription subscribe(
      Consumer<? super T> handler, Consumer<? super TopicEvent.Missed<T>> missed);

  /**
   * Subscribes without waiting. The listener also learns the sender and priority of each message.
   *
   * @throws TopicException if this node has 1,024 subscriptions
   */
  TopicSubscription listen(Consumer<? super TopicEvent<T>> listener);

  /** Same as {@link #listen(Consumer)}, and calls the listener on {@code executor}. */
  TopicSubscription listen(Consumer<? super TopicEvent<T>> listener, Executor executor);

  /** Returns the names of the nodes that subscribe, as far as this node knows. Never waits. */
  SortedSet<String> subscribers();
}
